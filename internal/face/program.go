package face

import (
	"context"

	"mainstay/internal/host"
)

// Program is the program's name when it does not run as one of the compatible tools.
const Program = host.Program

// Tool is a program: it takes the arguments after its name, and returns an exit code.
type Tool = func(ctx context.Context, env *Env, args []string) Code
