package face

import "mainstay/internal/workflow"

// Workflow returns the environment in which this command runs a workflow. It must be called
// after the flags have been parsed.
func (e *Env) Workflow() workflow.Env {
	return workflow.Env{Client: e.Client, Socket: e.Socket, Store: e, Offline: e.CIBFile() != "", Confined: e.Sealed || e.Node != nil,
		Getenv: e.Getenv, Now: e.Now, Progress: e.PrintEvent}
}

// PrintEvent prints the progress of a workflow: steps on standard output, and everything else
// on standard error.
func (e *Env) PrintEvent(event workflow.Event) {
	if event.Level == workflow.Info {
		e.Printf("%s\n", FormatEvent(event))
	} else {
		e.Errorf("%s\n", FormatEvent(event))
	}
}

// FormatEvent formats an event as compilers do, with its remedy on a separate line.
func FormatEvent(event workflow.Event) string {
	text := event.Text
	if event.Level == workflow.Warning {
		text = "warning: " + text
	}
	if event.Subject != "" {
		text = event.Subject + ": " + text
	}
	if event.Remedy != "" {
		text += "\n    remedy: " + event.Remedy
	}
	return text
}
