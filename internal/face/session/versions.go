package session

import (
	"context"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// ListVersions returns the configuration versions that the local node has stored, newest first.
func (s *Session) ListVersions(ctx context.Context) ([]ops.ConfigVersion, error) {
	return client.Do[[]ops.ConfigVersion](ctx, s.Client(), ops.ListVersions{})
}

// ReadVersion returns one of them.
func (s *Session) ReadVersion(ctx context.Context, number string) (ops.StoredVersion, error) {
	v, err := cib.ParseVersionNumber(number)
	if err != nil {
		return ops.StoredVersion{}, face.Failf(face.Usage, "%v\n  remedy: list the versions with \"mainstay configure versions\"", err)
	}
	return client.Do[ops.StoredVersion](ctx, s.Client(), ops.ReadVersion{Version: v.Number()})
}
