package cib

// CodeUnknownOption is the [Problem.Code] of the warning about an unknown cluster option.
//
// Deprecated: Look the name up in [ClusterOptionNames].
const CodeUnknownOption = "unknown-option"
