package face

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
)

// OptionText says in the peer's words what is wrong with an option among args.
func OptionText(err error, args []string) string {
	var unknown *pflag.NotExistError
	var missing *pflag.ValueRequiredError
	var invalid *pflag.InvalidValueError
	switch {
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() != "":
		for _, a := range args { // a negative number is named as a whole
			if _, err := strconv.Atoi(a); err == nil && strings.HasPrefix(a, "-"+unknown.GetSpecifiedName()) {
				return "Unknown option " + a
			}
		}
		return "Unknown option -" + unknown.GetSpecifiedName()
	case errors.As(err, &unknown):
		for _, a := range args { // named as it was written, with its value
			if strings.HasPrefix(a, "--"+unknown.GetSpecifiedName()+"=") {
				return "Unknown option " + a
			}
		}
		return "Unknown option --" + unknown.GetSpecifiedName()
	case errors.As(err, &missing) && missing.GetSpecifiedShortnames() != "":
		return "Missing argument for -" + missing.GetSpecifiedName()
	case errors.As(err, &missing):
		return "Missing argument for --" + missing.GetSpecifiedName()
	case errors.As(err, &invalid) && invalid.GetFlag().Value.Type() == "int":
		return NoInteger(invalid.GetValue(), invalid.GetFlag(), args)
	case errors.As(err, &invalid) && invalid.GetFlag().Value.Type() == "func":
		return "Error parsing option " + AsTyped(invalid.GetFlag(), args)
	case errors.As(err, &invalid):
		return fmt.Sprintf("Cannot parse value %q for --%s", invalid.GetValue(), invalid.GetFlag().Name)
	}
	return err.Error()
}

// NoInteger says that the value of an option is not a number.
func NoInteger(value string, f *pflag.Flag, args []string) string {
	return "Cannot parse integer value “" + value + "” for " + AsTyped(f, args)
}

// AsTyped is the long or the short name of an option, whichever a command line has.
func AsTyped(f *pflag.Flag, args []string) string {
	long := "--" + f.Name
	if f.Shorthand == "" || slices.ContainsFunc(args, func(a string) bool { return a == long || strings.HasPrefix(a, long+"=") }) {
		return long
	}
	return "-" + f.Shorthand
}
