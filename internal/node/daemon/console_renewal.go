package daemon

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"
)

// consoleCertificate is a certificate of the user's own, with its key, beside the
// configuration file.
const consoleCertificate = "console.pem"

const (
	// consoleAge is when a process is replaced that never became idle, as under a wall's screen.
	consoleAge = 90 * 24 * time.Hour
	// certificateCheck is how often the user's certificate is read while the process runs.
	certificateCheck = 2 * time.Second
)

// ownCertificate reads the user's certificate; nil if there is none.
func ownCertificate(file string) ([]byte, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if _, err := tls.X509KeyPair(text, text); err != nil {
		return nil, fmt.Errorf("%s: %w; the file must contain the certificate and its private key in PEM format", file, err)
	}
	return text, nil
}

// awaitRenewal returns when the console's process is to be replaced, because only a new one gets
// new certificates: it is old, or the user's file is another one than it was started with. A file
// that is half written does not count.
func awaitRenewal(ctx context.Context, ticks <-chan time.Time, began time.Time, file string, own []byte) {
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-ticks:
			if text, err := ownCertificate(file); now.Sub(began) >= consoleAge || err == nil && !bytes.Equal(text, own) {
				return
			}
		}
	}
}
