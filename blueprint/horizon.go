package blueprint

import (
	"fmt"
	"regexp"
	"strings"

	"mainstay/internal/pure/exposure"
)

const (
	horizonManage = "/usr/share/openstack-dashboard/manage.py"
	horizonConf   = "/etc/openstack-dashboard/local_settings.d/_0090_mainstay.py"
)

func horizonService() service {
	apache := Daemon{Agent: "horizon", Title: "Horizon and its web server", Units: []string{"apache2"},
		Program: "apache2", User: "root", Args: []string{"-DFOREGROUND"}, Config: "/etc/apache2/apache2.conf", ConfigFlag: "-f",
		Port: 80, HealthPath: "/horizon/", frontend: &frontend{name: "horizon", secure: 443, check: "/horizon/auth/login/"},
		packages: []string{"openstack-dashboard-apache", "python3-mysqldb"}}
	return service{name: "horizon", databases: []string{"horizon"}, daemons: []Daemon{apache}, files: horizon,
		otherState: []string{"/etc/openstack-dashboard"},
		credentials: []Credential{{Name: "horizon"}, {Name: "horizon.database", store: inDatabase, user: "horizon",
			path: horizonConf, read: readPattern(`"PASSWORD": "(.*)"`)}},
		listeners: occasionally(listenOn(onService, exposure.Owner{Unit: "apache2"}, 443)),
		steps: func(*site) []Step {
			return []Step{stepAs("www-data", "migrate the horizon database", horizonManage, "migrate", "--noinput", "sessions").
				migrating("horizon")}
		}}
}

func horizon(s *site) []File {
	return []File{apachePorts(s), apacheSecureSite(), whole("/etc/apache2/conf-enabled/openstack.conf", "root:root", 0o644, generated+horizonSite),
		whole(horizonConf, "root:www-data", 0o640, horizonSettings(s)),
		whole("/etc/openstack-dashboard/local_settings.d/_0080_pyscss.py", "root:root", 0o644, scssWorkaround),
		unitFile("horizon-sessions.service", "[Unit]\nDescription=Delete Horizon's expired sessions\n\n[Service]\nType=oneshot\nUser=www-data\nExecStart="+horizonManage+" clearsessions\n"),
		unitFile("horizon-sessions.timer", "[Unit]\nPartOf=apache2.service\n\n[Timer]\nOnCalendar=daily\nRandomizedDelaySec=6h\n"),
		unitFile("apache2.service.d/openstack.conf", "[Unit]\nWants=horizon-sessions.timer\n")}
}

// apachePorts leaves ports 80 and 443 of the virtual addresses to HAProxy.
func apachePorts(s *site) File {
	f := words("/etc/apache2/ports.conf", "root:root", 0o644, "Listen", s.listens()+":80", "80")
	plain := f.change
	f.change = func(have string) string {
		return regexp.MustCompile(`(?m)^([ \t]*Listen[ \t]+)443\b`).ReplaceAllString(plain(have), "${1}"+s.listens()+":443")
	}
	return f
}

// apacheSecureSite makes the site default-ssl conditional. Horizon's package enables it at each
// upgrade, but not the module that it needs, and Apache then fails to start.
func apacheSecureSite() File {
	return File{Path: "/etc/apache2/sites-available/default-ssl.conf", Owner: "root:root", Mode: 0o644, change: func(have string) string {
		if have == "" || strings.Contains(have, "<IfModule mod_ssl.c>") {
			return have
		}
		return "<IfModule mod_ssl.c>\n" + strings.TrimSuffix(have, "\n") + "\n</IfModule>\n"
	}}
}

// horizonSite completes Debian's default site, which serves Horizon below /horizon.
const horizonSite = `<IfFile /etc/apache2/sites-enabled/openstack-dashboard-alias-only.conf>
  # Otherwise each of Apache's processes loads its own copy of Horizon.
  <Location /horizon>
    WSGIProcessGroup horizon
    WSGIApplicationGroup %{GLOBAL}
  </Location>
  <If "%{REQUEST_URI} == '/' && req('X-Forwarded-Proto') == 'https'">
    Redirect "https://%{HTTP_HOST}/horizon/"
  </If>
  <ElseIf "%{REQUEST_URI} == '/'">
    Redirect "http://%{HTTP_HOST}/horizon/"
  </ElseIf>
</IfFile>
`

// scssWorkaround keeps package upgrades from failing: pyScss initializes its scanner without a
// lock, and the package compiles its style sheets in four threads.
const scssWorkaround = "from scss.grammar.expression import SassExpressionScanner; SassExpressionScanner()\n"

func horizonSettings(s *site) string {
	text := fmt.Sprintf(generated+`OPENSTACK_HOST = "%s"
OPENSTACK_KEYSTONE_URL = "%s/v3"
OPENSTACK_ENDPOINT_TYPE = "internalURL"
ALLOWED_HOSTS = ["%s", "%s", "%[1]s", "%[5]s"]
SECRET_KEY = "%s"
# A session contains the service catalog, which outgrows a cookie, and memcached fails with its node.
SESSION_ENGINE = "django.contrib.sessions.backends.db"
DATABASES = {"default": {
    "ENGINE": "django.db.backends.mysql",
    "HOST": "%s",
    "NAME": "horizon",
    "USER": "horizon",
    "PASSWORD": "%s",
}}
`, s.Address.Addr(), s.inner(keystonePort), s.PublicHost(), s.Public.Addr(), s.listens(), s.secrets.Of("horizon"), s.nearest(), s.secrets.Of("horizon.database"))
	text += s.horizonDatabaseTLS()
	if !s.Has("nova") { // the default page needs Nova
		text += `HORIZON_CONFIG["user_home"] = WEBROOT.rstrip("/") + "/project/api_access/"` + "\n"
	}
	if s.TLS.Enabled() {
		text += `SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
SESSION_COOKIE_SECURE = True
CSRF_COOKIE_SECURE = True
`
	}
	return text
}
