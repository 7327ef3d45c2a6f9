package crmshell

import (
	"context"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

func siteForms() []form {
	return []form{
		{"site", "ticket grant|revoke|delete TICKET", "crm_ticket --force --ticket=$TICKET grant?--grant revoke?--revoke delete?--delete-attr=granted", nil},
		{"site", "ticket standby|activate TICKET", "crm_ticket --ticket=$TICKET standby?--standby activate?--activate", nil},
		{"site", "ticket show|time TICKET", "", (*Shell).showTicket},
	}
}

func (s *Shell) showTicket(ctx context.Context, args crm.Arguments) error {
	ticket, attribute := args.Get("TICKET"), "granted"
	if args.Has("time") {
		attribute = "last-granted"
	}
	value, err := s.readTool(ctx, "crm_ticket", "--ticket="+ticket, "--get-attr="+attribute)
	if err != nil {
		return err
	}
	value = strings.TrimSpace(value)
	if seconds, err := strconv.ParseInt(value, 10, 64); err == nil && args.Has("time") {
		s.Printf("ticket %s last time granted on %s\n", ticket, time.Unix(seconds, 0).In(s.Now().Location()).Format(time.ANSIC))
		return nil
	}
	granted, err := cib.ParseBool(value)
	if err != nil || args.Has("time") {
		return face.Failf(face.Error, "ticket %s: unexpected value %q of %s", ticket, value, attribute)
	}
	s.Printf("ticket %s is %s\n", ticket, map[bool]string{true: "granted", false: "revoked"}[granted])
	return nil
}
