package command

// PreviewHelp ends the help of the four commands that predict the cluster's behaviour.
const PreviewHelp = `

Choosing a preview command (none changes the cluster, except plan --apply):
  plan      before you run a command: its actions and downtime
  simulate  for one failure or configuration that you specify: the transition
  survival  for the cluster as it is now: the impact of losing each node
  rehearse  before you deploy a configuration: the outcome of every single fault`
