package ops

import "time"

// Requests about lasting credentials for the console, and about the other clusters that it shows.
type (
	// IssueCredential asks for a certificate or a token in the name of whoever asks.
	IssueCredential struct {
		Name string         `json:"name" doc:"label that describes the purpose of the credential, such as laptop"`
		Kind CredentialKind `json:"kind" enum:"certificate,token,share"`
		Mode Mode           `json:"mode,omitempty" enum:"look,all" doc:"access mode; default: all permissions of the user. A share gives access only to the cluster summary"`
		Days int            `json:"days,omitempty" doc:"validity period in days; default: 365"`
		From []string       `json:"from,omitempty" doc:"addresses and networks from which the credential is accepted; default: all"`
	}
	// AddAccount makes a name and a password that log in on every node.
	AddAccount struct {
		Name     string `json:"name" doc:"account name; the acl_target with the same name defines its roles"`
		Password string `json:"password"`
		Mode     Mode   `json:"mode,omitempty" enum:"look,all" doc:"access mode; default: all permissions of the account's roles"`
	}
	// SetPassword replaces the password of an account and ends its sessions.
	SetPassword struct {
		Name     string `json:"-" path:"name" doc:"account"`
		Password string `json:"password"`
	}
	// RemoveAccount ends an account and its sessions on all nodes.
	RemoveAccount struct {
		Name string `json:"-" path:"name" doc:"account"`
	}
	// ListCredentials asks for the credentials that are valid.
	ListCredentials struct{}
	// RevokeCredential ends a credential and its sessions on all nodes.
	RevokeCredential struct {
		ID string `json:"-" path:"id" doc:"credential"`
	}
	// AddCluster has the consoles of all nodes show another cluster.
	AddCluster struct {
		Share string `json:"share" doc:"share token printed by \"mainstay console share\" on the other cluster"`
	}
	// ListClusters asks which other clusters the console shows.
	ListClusters struct{}
	// RemoveCluster has the console no longer show a cluster.
	RemoveCluster struct {
		ID string `json:"-" path:"id" doc:"cluster ID from GET /v1/clusters"`
	}
	// ReadSummary asks the console for its cluster's state in a few lines.
	ReadSummary struct{}
	// ReadSummaryOf asks the console for the summary of another cluster.
	ReadSummaryOf struct {
		ID string `json:"-" path:"id" doc:"cluster ID from GET /v1/clusters"`
	}
)

// CredentialKind says how a credential is presented.
type CredentialKind string

// The kinds of credentials.
const (
	KindCertificate CredentialKind = "certificate" // in the TLS handshake
	KindToken       CredentialKind = "token"       // as the code of a login
	KindShare       CredentialKind = "share"       // the same, by the console of another cluster
	KindAccount     CredentialKind = "account"     // as name and password
)

// Credential describes a lasting way to log in. It holds no secret.
type Credential struct {
	ID      string         `json:"id"`
	Name    string         `json:"name"`
	Kind    CredentialKind `json:"kind" enum:"certificate,token,share,account"`
	User    string         `json:"user"`
	Mode    Mode           `json:"mode" enum:"look,all,summary"`
	Expires time.Time      `json:"expires" doc:"expiry time; accounts do not expire and show the year 9999"`
	From    []string       `json:"from,omitempty" doc:"networks from which the credential is accepted; if empty, all networks"`
}

// Issued is a new credential with its secret, which the cluster does not keep.
type Issued struct {
	Credential
	Secret string `json:"secret" doc:"the token, the share, or certificate and key as PEM; empty for an account"`
	URL    string `json:"url" doc:"console URL; for a token, this is a login link"`
}

// OtherCluster says how the console reaches another cluster.
type OtherCluster struct {
	ID          string    `json:"id,omitempty"`
	Name        string    `json:"name"`
	Addresses   []string  `json:"addresses" doc:"console addresses of the cluster's nodes"`
	Fingerprint string    `json:"fingerprint" doc:"SHA-256 hash of the public key of the cluster's CA"`
	Token       string    `json:"token" doc:"token that gives access only to the cluster summary"`
	Expires     time.Time `json:"expires"`
}

// Summary is the state of a cluster in a few lines.
type Summary struct {
	Cluster  string        `json:"cluster"`
	Address  string        `json:"address" doc:"address of the console that responded; empty for this cluster"`
	Level    Level         `json:"level" enum:"ok,busy,warn,down,unknown"`
	Sentence string        `json:"sentence"`
	Since    *time.Time    `json:"since" doc:"null if not known"`
	Nodes    []NodeSummary `json:"nodes"`
}

// NodeSummary is a node in a Summary.
type NodeSummary struct {
	Name  string `json:"name"`
	Level Level  `json:"level" enum:"ok,busy,warn,down,unknown"`
	State string `json:"state"`
	Loss  string `json:"loss" doc:"predicted impact if the node failed now; empty if the node is not online or the cluster is large"`
}
