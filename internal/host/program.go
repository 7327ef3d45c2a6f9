package host

// Program is the name under which this program is installed on every host.
const Program = "mainstay"
