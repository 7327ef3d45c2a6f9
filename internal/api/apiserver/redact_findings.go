package apiserver

import (
	"mainstay/internal/text/redact"
	"mainstay/ops"
)

// Findings and facts quote the error messages of fence agents.

func redactFindings(r *redact.Redactor, report ops.Findings) ops.Findings {
	redactSummary := func(r *redact.Redactor, f ops.Finding) ops.Finding {
		f.Summary = r.Text(f.Summary)
		return f
	}
	report.Findings = redactEach(r, report.Findings, redactSummary)
	report.Notes = redactEach(r, report.Notes, redactSummary)
	report.Forecasts = redactEach(r, report.Forecasts, func(r *redact.Redactor, f ops.Forecast) ops.Forecast {
		f.Evidence.Caveat = r.Text(f.Evidence.Caveat)
		return f
	})
	return report
}

func redactFacts(r *redact.Redactor, facts *ops.Facts) *ops.Facts {
	if facts == nil {
		return nil
	}
	out := *facts
	out.FailedDrills = redactEach(r, out.FailedDrills, func(r *redact.Redactor, s ops.ProcedureStep) ops.ProcedureStep {
		s.Detail = r.Text(s.Detail)
		return s
	})
	out.Fencing = redactEach(r, out.Fencing, func(r *redact.Redactor, o ops.FenceOutlook) ops.FenceOutlook {
		o.Problems = redactEach(r, o.Problems, (*redact.Redactor).Text)
		return o
	})
	out.Devices = redactEach(r, out.Devices, func(r *redact.Redactor, d ops.DeviceFailure) ops.DeviceFailure {
		d.Error = r.Text(d.Error)
		return d
	})
	out.Replicas = redactEach(r, out.Replicas, func(r *redact.Redactor, x ops.Replica) ops.Replica {
		x.Detail = r.Text(x.Detail)
		return x
	})
	return &out
}
