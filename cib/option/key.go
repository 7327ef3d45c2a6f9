package option

import "time"

// A key names a cluster option or a resource meta-attribute. Its Get method returns the
// effective value: the default if the option is unset or its value is invalid. GetOr is for
// options whose default depends on the context.
type (
	// Text is the key of an option with a free-form value.
	Text string
	// Bool is the key of a boolean option.
	Bool string
	// Count is the key of an integer option that cannot be negative.
	Count string
	// Score is the key of an option that is an integer or ±INFINITY.
	Score string
	// Duration is the key of a time span.
	Duration string
	// Choice is the key of an option with a fixed set of values.
	Choice string
)

// Key is any of the key types.
type Key interface {
	Text | Bool | Count | Score | Duration | Choice
}

func specOf(name string) *Spec {
	for _, scope := range [...]Scope{Resource, Cluster} {
		if s := registry()[scope].byName[name]; s != nil {
			return s
		}
	}
	return &Spec{Name: name}
}

// SpecOf returns the description of an option.
func SpecOf[K Key](k K) Spec { return *specOf(string(k)) }

// Lookup returns an option's unparsed value, and whether it is set under any of its names.
func Lookup[K Key](k K, values map[string]string) (string, bool) {
	_, v, ok := specOf(string(k)).Lookup(values)
	return v, ok
}

// Raw returns an option's unparsed value, or its default if it is not set.
func Raw[K Key](k K, values map[string]string) string {
	s := specOf(string(k))
	if _, v, ok := s.Lookup(values); ok {
		return v
	}
	return s.Default
}

// parseOr parses the option's value, and returns fallback if there is no valid one.
func parseOr[T any](s *Spec, values map[string]string, parse func(string) (T, error), fallback T) T {
	if _, text, ok := s.Lookup(values); ok {
		if v, err := parse(text); err == nil {
			return v
		}
	}
	return fallback
}

func parseOrDefault[T any](s *Spec, values map[string]string, parse func(string) (T, error)) T {
	var fallback T
	if s.Default != "" {
		fallback, _ = parse(s.Default) // TestRegistry checks all defaults
	}
	return parseOr(s, values, parse, fallback)
}

// Get returns the effective value.
func (k Text) Get(values map[string]string) string { return Raw(k, values) }

// Get returns the effective value.
func (k Bool) Get(values map[string]string) bool {
	return parseOrDefault(specOf(string(k)), values, ParseBool)
}

// GetOr is Get with another default.
func (k Bool) GetOr(values map[string]string, fallback bool) bool {
	return parseOr(specOf(string(k)), values, ParseBool, fallback)
}

// Get returns the effective value.
func (k Count) Get(values map[string]string) int {
	return parseOrDefault(specOf(string(k)), values, parseCount)
}

// GetOr is Get with another default.
func (k Count) GetOr(values map[string]string, fallback int) int {
	return parseOr(specOf(string(k)), values, parseCount, fallback)
}

// Get returns the effective value.
func (k Score) Get(values map[string]string) int {
	return parseOrDefault(specOf(string(k)), values, parseScorePrefix)
}

// GetOr is Get with another default.
func (k Score) GetOr(values map[string]string, fallback int) int {
	return parseOr(specOf(string(k)), values, parseScorePrefix, fallback)
}

// Get returns the effective value. A negative value is invalid.
func (k Duration) Get(values map[string]string) time.Duration {
	if d := k.GetSigned(values); d >= 0 {
		return d
	}
	return k.GetSigned(nil)
}

// GetSigned is Get for an option whose negative values have a meaning.
func (k Duration) GetSigned(values map[string]string) time.Duration {
	return parseOrDefault(specOf(string(k)), values, ParseDuration)
}

// Get returns the effective value in its current spelling.
func (k Choice) Get(values map[string]string) string {
	s := specOf(string(k))
	return parseOr(s, values, s.Normalize, s.Default)
}

func parseCount(text string) (int, error) {
	n, err := ParseScore(text)
	if err == nil && n < 0 {
		err = valueError{text, "a count"}
	}
	return n, err
}

// parseScorePrefix ignores trailing text as Pacemaker does: old tools wrote 1.0 for 1.
func parseScorePrefix(text string) (int, error) {
	n, err := ParseScore(text)
	if text == "" || text == "default" {
		return 0, err
	}
	return n, nil
}
