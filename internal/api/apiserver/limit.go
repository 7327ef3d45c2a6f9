package apiserver

import (
	"errors"
	"net/http"

	"mainstay/ops"
)

// Limits of request bodies, in bytes.
const (
	maxLoginBody    = 64 << 10
	maxPlainBody    = 8 << 20
	maxDocumentBody = ops.MaxChange * 3 / 2 // JSON escapes the quotes and brackets of XML
	maxReportBody   = 44 << 20              // 32 MiB in base64
)

func bodyLimit(path string) int64 {
	switch path {
	case "/v1/session":
		return maxLoginBody
	case "/v1/cib":
		return maxDocumentBody
	case "/v1/plans", "/v1/text", "/v1/rehearsals":
		return ops.MaxChange
	case "/v1/reports":
		return maxReportBody
	}
	return maxPlainBody
}

// LimitBody refuses a request whose declared length exceeds its route's limit, without reading
// it. A body of unknown length fails at the limit, with an error that Oversized recognises.
func LimitBody(w http.ResponseWriter, r *http.Request) error {
	limit := bodyLimit(r.URL.Path)
	if r.ContentLength > limit {
		return Oversized(&http.MaxBytesError{Limit: limit})
	}
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	return nil
}

// Oversized returns the refusal for an error caused by LimitBody, and nil for any other.
func Oversized(err error) error {
	var large *http.MaxBytesError
	switch {
	case !errors.As(err, &large):
		return nil
	case large.Limit >= ops.MaxChange:
		return ops.TooLarge()
	}
	return ops.Problemf(ops.Invalid, "the request is too large: the limit is %d bytes", large.Limit)
}
