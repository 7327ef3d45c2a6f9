package redact

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func TestCommandStaysReadable(t *testing.T) {
	for _, c := range [][2]string{
		{"mainstay resource move db node2", "mainstay resource move db node2"},
		{"cibsecret set db passwd sesame open", "cibsecret set db passwd …"},
		{"cibsecret stash db passwd", "cibsecret stash db passwd"},
		{"crm_resource -r db -p passwd -v sesame --quiet", "crm_resource -r db -p passwd -v … --quiet"},
		{"crm_resource -r db --set-parameter=passwd --parameter-value=sesame", "crm_resource -r db --set-parameter=passwd --parameter-value=…"},
		{"pcs stonith create f fence_x ip=1 password=\"a b\" plug=2", "pcs stonith create f fence_x ip=1 password=… plug=2"},
		{"crm configure primitive db pgsql params rep_mode=sync OS_PASSWORD=x op monitor interval=10", "crm configure primitive db pgsql params rep_mode=sync OS_PASSWORD=… interval=10"},
	} {
		if got := new(Redactor).Command(c[0]); got != c[1] {
			t.Errorf("%s\nis kept as %s\nwant       %s", c[0], got, c[1])
		}
	}
}

// spellings are commands that set a secret; % stands for its value.
var spellings = []string{
	"crm_resource -r db -v % -p passwd", "crm_resource -r db -p passwd -v %", "crm_resource -rdb -v% -ppasswd",
	"crm_resource --parameter-v % --set-p=passwd -r db", "crm_resource --parameter-value=% --set-parameter passwd",
	"crm_resource -p passwd -r db -Qv %", "crm_attribute --update % --name db_pass", "attrd_updater -U % -n api-key",
	"crm resource param db set passwd %", "crm -F resource param db set passwd %", "crm configure set db.passwd %",
	"crm resource secret db set login %", "cibsecret set db login %", "mainstay cibsecret set db login %",
	"pcs resource update db password=% port=1", "stonith_admin -R f -a fence_apc -o passwd=%", "stonith_admin -R f --option=passwd=%",
	"mainstay resource create f fence_ipmilan hexadecimal_kg=%", "fence_ipmilan --hexadecimal-kg=%",
}

func FuzzCommand(f *testing.F) {
	for _, seed := range []string{"", "-", "--", "a b=", "it's ", `"`, "Password", `\`, "<"} {
		f.Add(seed, seed)
	}
	f.Fuzz(func(t *testing.T, before, after string) {
		value := before + "Zq7" + after
		if strings.TrimFunc(value, isNameRune) != "" {
			value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
		}
		for _, spelling := range spellings {
			line := strings.ReplaceAll(spelling, "%", value)
			if got := new(Redactor).Command(line); strings.Contains(got, "Zq7") {
				t.Errorf("%s\nis logged as %s", line, got)
			}
		}
	})
}

func TestEmbeddedSecrets(t *testing.T) {
	var r Redactor
	r.AddValue(`Zq7"known`)
	for _, line := range []string{
		`cibadmin -M -X '<nvpair value="Zq7" id="p" name="passwd"/>'`,
		`crm configure 'primitive db Dummy params passwd="a Zq7"'`,
		`crm configure set p.value 'Zq7"known'`,
		`pcs resource update fs options=user=a,password=Zq7,ro`,
		`pcs resource update api url=rabbit://a:Zq7@one:5672,b:Zq7@two/`,
		`pcs resource update api 'args=--os-password Zq7'`,
		`mainstay witness add mainstay-witness1-Zq7aaaaaaaaaaaaaaaaaaaaaaaaaaa`,
		`failed: password=Zq7 port=1`,
	} {
		for _, got := range []string{r.Command(line), r.Log(line)} {
			if strings.Contains(got, "Zq7") {
				t.Errorf("%s\nbecomes %s", line, got)
			}
		}
	}
	const entry = `{"command":"crm_resource -v Zq7 -p passwd","reason":"Zq7\"known refused"}` + "\n"
	if got, want := r.Log(entry), `{"command":"crm_resource -v … -p passwd","reason":"****** refused"}`+"\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
}

func TestDocument(t *testing.T) {
	history := ""
	for _, id := range []string{"own:1", "templated", "referring", "member", "b-podman-0"} {
		history += `<lrm_resource id="` + id + `" type="podman"><lrm_rsc_op id="op" op-digest="Zq7" exit-reason="Zq7one refused"/></lrm_resource>`
	}
	root, err := cib.Parse([]byte(`<cib><configuration><resources>
<group id="g"><primitive id="plain"><instance_attributes id="k"><nvpair id="l" name="passwd" value="lrm://"/></instance_attributes></primitive>
<primitive id="own"><instance_attributes id="i"><nvpair id="p" name="db_password" value="Zq7one"/></instance_attributes></primitive></group>
<primitive id="templated" template="t"/><template id="t"><instance_attributes id-ref="i"/></template>
<primitive id="referring"><instance_attributes id="j"><nvpair id-ref="p"/></instance_attributes></primitive>
<group id="h"><instance_attributes id-ref="i"/><primitive id="member"/></group>
<bundle id="b"><podman options="-e DB_PASSWORD=Zq7"/></bundle></resources>
<alerts><alert id="a"><recipient id="r" value="https://ann:Zq7@example.org/"/></alert></alerts></configuration>
<status><lrm>` + history + `<lrm_resource id="plain"><lrm_rsc_op op-digest="kept"/></lrm_resource></lrm></status></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	got := new(Redactor).Document(root).String()
	if strings.Contains(got, "Zq7") || !strings.Contains(got, "kept") || !strings.Contains(got, "lrm://") {
		t.Error(got)
	}
}

func TestSecretsInsideValues(t *testing.T) {
	r := new(Redactor)
	for _, value := range []string{"mysql -uroot -pSESAME", "mysqldump -pSESAME db", "ipmitool -U a -P SESAME", "sshpass -p SESAME ssh",
		"redis-cli -a SESAME", `{"password": "SESAME"}`, `{"msg":"got {\"bindpw\": \"SESAME\"}"}`, "amqp://u:SES/AME@h1,u:SES/AME@h2/v",
		"adminPass=SESAME", "authkey=SESAME", "bindpw=SESAME"} {
		for _, got := range []string{r.Value("x", value), r.Log(value), r.Command("crm_resource -r a -p x -v '" + value + "'")} {
			if strings.Contains(got, "SES") || strings.Contains(got, "AME") {
				t.Errorf("%s is kept as %s", value, got)
			}
		}
	}
	for _, value := range []string{"ssh -p22 h", "mysql -P3306 -p db", `{"user": "u"}`, "http://h:80/a", "bypass=1"} {
		if got := r.Value("x", value); got != value {
			t.Errorf("%s became %s", value, got)
		}
	}
}
