package cloudkeys

import "context"

const conversionName = "tls-conversion"

// Conversion records an unfinished change to internal TLS, so that any controller can complete it.
type Conversion struct {
	Begun   bool     `json:"begun,omitempty"`
	Stopped []string `json:"stopped,omitempty"` // the resources that ran before
}

// Conversion returns the record, which is zero unless a conversion is unfinished.
func (n Node) Conversion() (Conversion, error) {
	var c Conversion
	err := n.readJSON(conversionName, &c)
	return c, err
}

// SetConversion stores the record.
func (n Node) SetConversion(ctx context.Context, c Conversion) error {
	return n.writeJSON(ctx, conversionName, c)
}
