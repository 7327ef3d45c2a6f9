package crmtools

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/face"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
)

const secretHelp = `cibsecret - keep sensitive resource parameters out of the CIB

Usage: cibsecret [options] COMMAND [RESOURCE PARAMETER [VALUE]]

Commands:
  set RESOURCE PARAMETER [VALUE]  store a secret on all nodes; without VALUE, read it
                                  from standard input to keep it out of the process list
  get RESOURCE PARAMETER          print the value stored on this node
  check RESOURCE PARAMETER        verify the value against its MD5 checksum
  stash RESOURCE PARAMETER        move a value from the CIB to the secret store
  unstash RESOURCE PARAMETER      move a secret back into the CIB
  delete RESOURCE PARAMETER       remove the parameter and its value
  sync                            copy this node's secrets to all nodes

Options:
  -C         do not read or write the CIB
  --local    act on this node only, bypassing the daemon
  --help     show this help
  --version  show the version

The CIB contains lrm:// in place of each secret. Every node stores the values in files
that only root can read, under ` + secret.Dir + `.
`

// Exit codes of Pacemaker's that no other tool has a use for.
const (
	noSystemFile   face.Code = 72
	digestMismatch face.Code = 104
)

// secretCommand is one run of cibsecret.
type secretCommand struct {
	env                 *face.Env
	store               secret.Store
	noCIB, local        bool
	resource, parameter string
	value               string
}

// cibsecret keeps parameters out of the CIB.
func cibsecret(ctx context.Context, env *face.Env, args []string) face.Code {
	c := &secretCommand{env: env, store: secret.Store{Dir: cmp.Or(env.Getenv("MAINSTAY_SECRETS"), secret.Dir)}}
	for ; len(args) > 0 && strings.HasPrefix(args[0], "-"); args = args[1:] {
		switch args[0] {
		case "-C":
			c.noCIB = true
		case "--local":
			c.local = true
		case "--help":
			env.Printf("%s", secretHelp)
			return face.OK
		case "--version":
			env.Printf("Pacemaker %s\nProvided by Mainstay %s\n", peerVersion, env.Version)
			return face.OK
		default:
			return c.usage(face.Usage)
		}
	}
	do := map[string]func(context.Context) error{"set": c.set, "get": c.get, "check": c.check, "stash": c.stash, "unstash": c.unstash, "delete": c.remove, "sync": c.sync}
	if len(args) == 0 || do[args[0]] == nil || c.noCIB && strings.HasSuffix(args[0], "stash") {
		return c.usage(face.Usage)
	}
	if args[0] == "sync" && len(args) > 1 {
		return c.usage(face.Error)
	}
	if args[0] != "sync" {
		if len(args) < 3 || len(args) > 4 || len(args) == 4 && args[0] != "set" {
			return c.usage(face.Error)
		}
		c.resource, c.parameter = args[1], args[2]
	}
	if args[0] == "set" {
		if err := c.readValue(args[3:]); err != nil {
			env.Printf("ERROR: %v\n", err)
			return face.NoInput
		}
	}
	err := do[args[0]](ctx)
	if err != nil {
		env.Printf("ERROR: %v\n", err)
	}
	return face.CodeOf(err)
}

func (c *secretCommand) usage(code face.Code) face.Code {
	c.env.Printf("%s", secretHelp)
	return code
}

func (c *secretCommand) readValue(given []string) error {
	if len(given) > 0 {
		c.value = given[0]
	} else {
		text, err := bounded.ReadAll(c.env.Stdin)
		if err != nil {
			return err
		}
		c.value = strings.TrimSuffix(string(text), "\n")
	}
	if !utf8.ValidString(c.value) {
		return errors.New("the value is not valid UTF-8")
	}
	return nil
}

// inCIB is the resource, with the value that the CIB has for the parameter.
func (c *secretCommand) inCIB(ctx context.Context) (at *cib.Place, value string, err error) {
	root, err := c.env.CIB(ctx)
	if err != nil {
		return nil, "", err
	}
	if at, err = intent.NeedResource(root, c.resource); err != nil {
		return nil, "", err
	}
	pair, _ := intent.GetResource(at, intent.Params, c.parameter)
	return at, pair.Value, nil
}

// needSecret refuses a parameter that the CIB does not have as a secret.
func (c *secretCommand) needSecret(ctx context.Context, code face.Code, what string) (*cib.Place, error) {
	if c.noCIB {
		return nil, nil
	}
	at, value, err := c.inCIB(ctx)
	if err == nil && value != secret.Mark {
		err = face.Failf(code, "resource %s parameter %s not set as secret, nothing to %s", c.resource, c.parameter, what)
	}
	return at, err
}

// keep stores a secret on all members, or here.
func (c *secretCommand) keep(ctx context.Context, x ops.Secret) error {
	if !c.local {
		return c.env.Client().Tell(ctx, ops.KeepSecrets{Secrets: []ops.Secret{x}})
	}
	return c.store.Put(secret.Secret{Resource: x.Resource, Parameter: x.Parameter, Value: []byte(x.Value), Gone: x.Gone, Changed: time.Now()})
}

// hide stores the value, and only then refers to it in the CIB.
func (c *secretCommand) hide(ctx context.Context, at *cib.Place, value string) error {
	if err := c.keep(ctx, ops.Secret{Resource: c.resource, Parameter: c.parameter, Value: value}); err != nil || at == nil {
		return err
	}
	return edit(ctx, c.env, intent.SetResource(at, intent.Params, c.parameter, secret.Mark).Edits)
}

func (c *secretCommand) set(ctx context.Context) error {
	if c.noCIB {
		return c.hide(ctx, nil, c.value)
	}
	at, have, err := c.inCIB(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains([]string{"", secret.Mark, c.value}, have) {
		return face.Failf(face.BadConfig, "the CIB contains a different value for %s parameter %s; delete or stash it first", c.resource, c.parameter)
	}
	return c.hide(ctx, at, c.value)
}

// read is the value that this node has.
func (c *secretCommand) read() (string, error) {
	x, err := c.store.Get(c.resource, c.parameter)
	switch {
	case err == nil:
		return string(x.Value), nil
	case errors.Is(err, secret.ErrMismatch):
		return "", face.Failf(digestMismatch, "MD5 hash mismatch for resource %s parameter %s", c.resource, c.parameter)
	case errors.Is(err, secret.ErrMissing), errors.Is(err, secret.ErrUnsigned):
		return "", face.Failf(noSystemFile, "%v", err)
	}
	return "", err
}

func (c *secretCommand) get(ctx context.Context) error {
	if _, err := c.needSecret(ctx, face.BadConfig, "get"); err != nil {
		return err
	}
	value, err := c.read()
	if err == nil {
		c.env.Printf("%s\n", value)
	}
	return err
}

func (c *secretCommand) check(ctx context.Context) error {
	if _, err := c.needSecret(ctx, face.BadConfig, "check"); err != nil {
		return err
	}
	_, err := c.read()
	return err
}

func (c *secretCommand) stash(ctx context.Context) error {
	at, value, err := c.inCIB(ctx)
	switch {
	case err != nil:
		return err
	case value == "":
		return face.Failf(face.NoSuch, "nothing to stash for resource %s parameter %s", c.resource, c.parameter)
	case value == secret.Mark:
		return face.Failf(face.Exists, "resource %s parameter %s already set as secret, nothing to stash", c.resource, c.parameter)
	}
	return c.hide(ctx, at, value)
}

func (c *secretCommand) unstash(ctx context.Context) error {
	at, err := c.needSecret(ctx, face.NoSuch, "unstash")
	if err != nil {
		return err
	}
	value, err := c.read()
	if err != nil {
		return err
	}
	if err := edit(ctx, c.env, intent.SetResource(at, intent.Params, c.parameter, value).Edits); err != nil {
		return err
	}
	return c.keep(ctx, ops.Secret{Resource: c.resource, Parameter: c.parameter, Gone: true})
}

// remove is the command delete: first nobody refers to the value, then it is gone.
func (c *secretCommand) remove(ctx context.Context) error {
	if !c.noCIB {
		at, _, err := c.inCIB(ctx)
		if err != nil {
			return err
		}
		if pair, ok := intent.UnsetResource(at, intent.Params, c.parameter); ok {
			if err := edit(ctx, c.env, pair.Edits); err != nil {
				return err
			}
		}
	}
	return c.keep(ctx, ops.Secret{Resource: c.resource, Parameter: c.parameter, Gone: true})
}

func (c *secretCommand) sync(ctx context.Context) error {
	return c.env.Client().Tell(ctx, ops.KeepSecrets{})
}
