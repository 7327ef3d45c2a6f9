// Package node is the event loop of a cluster node. It feeds what the machine reports to the
// links and the engine, and has the machine carry out their effects. The loop makes no decisions,
// and runs unchanged on a real machine (package daemon) and on a simulated one (package sim).
//
// Code outside this package talks to the loop in four ways:
//
//   - [Setup] supplies the machine and the adapters: [Notes], [Planner], [Remotes] and [Group].
//   - Any goroutine may pass a message to Inject of the host: [Call], [Multicast], [Look], [Stop],
//     [DeviceVote], [DeviceCheck], [CorosyncSettings], [Result], or an engine input that
//     [Loop.Feed] lists.
//   - The loop calls the hooks, which are the exported fields of [Loop]. Set them before it runs.
//   - The methods of [Loop] may be called from a hook, and before or after [Loop.Run].
//
// Adapters and hooks run on the loop's goroutine and must not block: other nodes declare a node
// lost if its loop stalls. Hand slow work to another goroutine, and inject its outcome as a
// [Result]. The lint rule "waits" follows every function that this package or one below it
// assigns to a hook.
package node
