//go:build browser

package browser

import "testing"

// An account on real nodes, from its first login to its removal, and a token with addresses.
func testAccounts(t *testing.T, browser *chromium) {
	g := playground(t)
	g.on("node1", `echo 'open sesame' | mainstay console account add eve
		mainstay console account list | grep 'eve  *account'
		mainstay console token hall --from 192.0.2.0/24`)
	first := browser.open(t, g.console("2"), desk)
	first.click("User")
	first.press("eve\topen sesame\r")
	first.see("3 of 3 votes")
	first.click("Audit log")
	first.click("Accounts, certificates and tokens (2)")
	first.see("add account eve", "only from 192.0.2.0/24")
	first.picture("accounts")

	g.on("node1", `mainstay crm configure role watcher read xpath:/cib
		mainstay crm configure acl_target eve watcher
		mainstay crm configure property enable-acl=true`)
	second := browser.open(t, g.console("3"), desk)
	second.click("Change my password")
	second.see("New password")
	second.click("User")
	second.press("eve\topen sesame\tsomething new\tsomething ne\r")
	second.see("The new passwords do not match")
	second.picture("change-password")
	second.press("w\r")
	second.see("3 of 3 votes")
	second.visit("#/resource/s0")
	second.see("running on", "user eve has no ACL role with write permission")
	first.see("Change my password")

	g.on("node2", "mainstay console account remove eve")
	second.see("Change my password")
	g.on("node3", `grep 'change the password' /var/log/mainstay/mainstay.log
		! grep -r -e 'open sesame' -e 'something new' /var/lib/mainstay /var/log/mainstay`)
}
