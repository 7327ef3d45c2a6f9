package ops

import "time"

// Requests about who uses the console.
type (
	// InviteUser asks for a link into the console, in the name of whoever asks.
	InviteUser struct {
		Mode Mode `json:"mode,omitempty" enum:"look,all" doc:"access mode; default: all permissions of the user"`
	}
	// InviteNode asks for a token with which one more machine can join.
	InviteNode struct {
		Minutes int `json:"minutes,omitempty" doc:"validity period in minutes; default: 60"`
	}
	// LogIn begins a session: with a code, with a user of the machine, or, without either, with
	// the client certificate of the connection.
	LogIn struct {
		Code        string `json:"code,omitempty" doc:"single-use code from a login link, or a token"`
		User        string `json:"user,omitempty"`
		Password    string `json:"password,omitempty"`
		NewPassword string `json:"new_password,omitempty" doc:"replaces the password of a cluster account"`
	}
	// ReadSession asks whose session it is.
	ReadSession struct{}
	// LogOut ends the session on all nodes.
	LogOut struct{}
	// EndSession ends somebody's session on all nodes.
	EndSession struct {
		ID string `json:"-" path:"id" doc:"session ID from the audit log"`
	}
	// ReadAuthority asks for the certificate by which browsers know the nodes' consoles.
	ReadAuthority struct{}
	// ReadLog asks what users did.
	ReadLog struct {
		User     string `json:"-" query:"user" doc:"list only the entries of this user"`
		Resource string `json:"-" query:"resource" doc:"list only the entries about this resource or node"`
		Limit    int    `json:"-" query:"limit" doc:"maximum number of entries; default: 100"`
	}
)

// Invitation is a way into the console that is good once.
type Invitation struct {
	URL     string    `json:"url"`
	Expires time.Time `json:"expires"`
}

// JoinToken lets one more machine into the cluster. It is worth as much as a password.
type JoinToken struct {
	Token   string    `json:"token"`
	Command string    `json:"command" doc:"command to run on the joining machine"`
	Expires time.Time `json:"expires"`
}

// Authority is the cluster's own certificate authority.
type Authority struct {
	Certificate string `json:"certificate" doc:"CA certificate in PEM format; valid only for the names and addresses of this cluster's nodes"`
}

// Session is a user's session.
type Session struct {
	Me
	Expires time.Time `json:"expires" doc:"time at which the session expires unless it is used before then"`
	Node    string    `json:"node" doc:"node that sent the response"`
	// Token is what the requests of the session carry. A browser never sees it.
	Token string `json:"token,omitempty" doc:"session token; omitted for browsers, which receive it in a cookie"`
	// Codes let the page go on at another node when this one dies.
	Codes map[string]string `json:"codes" doc:"login codes for POST /v1/session on the other nodes, by node; each is single-use and valid for two minutes"`
	// DraftKey lets the page take unapplied edits to another node without exposing them.
	DraftKey string `json:"draft_key,omitempty" doc:"AES key in base64 with which the page encrypts unapplied edits; the same for a user on all nodes"`
}

// Deed is something that a user did.
type Deed struct {
	At      time.Time `json:"at"`
	User    string    `json:"user"`
	From    string    `json:"from" doc:"address of the browser; empty for a program on the node"`
	Node    string    `json:"node" doc:"node that received the request"`
	Client  string    `json:"client" doc:"client program, such as mainstay, crm or console"`
	Did     string    `json:"did" doc:"command line of the request; empty if unknown"`
	Changed string    `json:"changed" doc:"resulting changes, such as: create primitive db"`
	Result  string    `json:"result" doc:"ok, or the reason for the failure"`
	Version string    `json:"version" doc:"CIB version after the request"`
	Session string    `json:"session,omitempty" doc:"for a login or logout, the session that began or ended"`
}
