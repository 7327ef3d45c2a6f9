# Stand-ins for the cluster packages of RHEL and SUSE, filled with this host's programs. They have the
# vendors' relations among these packages, and scriptlets with the effect of the vendors' macros.
# Sources: RHEL 8's pacemaker, pcs, sbd and booth, RHEL 9's corosync and dlm, and openSUSE's pacemaker
# and crmsh. The caller defines "flavor" (rhel8, rhel9 or suse) and "build_number".
%define __os_install_post %{nil}
%define _build_id_links none
%define _binary_payload w1.gzdio
%define marker /var/lib/rpm-state/pacemaker/restart_pacemaker_remote
%define units /usr/lib/systemd/system
%define agents /usr/lib/ocf/resource.d
%define suse %["%{flavor}" == "suse"]
%define stand_in() %{expand:%%package -n %1
Version: %2
Summary: Stand-in
AutoReqProv: no}

%define on_install() [ $1 != 1 ] || /usr/bin/systemctl --no-reload preset %* || :
%if %{suse}
%define on_erase() [ $1 != 0 ] || { /usr/bin/systemctl --no-reload disable %*; /usr/bin/systemctl stop %*; } || :
%define shell crmsh
%define dlm libdlm
%else
%define on_erase() [ $1 != 0 ] || systemctl --no-reload disable --now %* || :
%define shell pcs
%define dlm dlm
%endif
%if "%{flavor}" == "rhel9"
%define on_update() [ $1 = 0 ] || systemctl set-property %* Markers=+needs-restart || :
%else
%define on_update() [ $1 = 0 ] || /usr/bin/systemctl try-restart %* || :
%endif

Name: base
Version: 1
Release: %{build_number}
Summary: The rest of the system
License: none
AutoReqProv: no
Provides: /bin/sh coreutils findutils glibc libknet1-plugins-all
%description
%posttrans
systemctl daemon-reload && systemctl reload-or-restart --marked
%files

%stand_in pacemaker 2.1.5
Requires: pacemaker-cli = 2.1.5-%{release}, pacemaker-libs = 2.1.5-%{release}, resource-agents
Provides: pacemaker-ticket-support = 2.0
%if %{suse}
Requires: corosync >= 2.0.0
Recommends: crmsh fence-agents libdlm sbd
%else
Requires: corosync >= 3.1.1, psmisc
Provides: pcmk-cluster-manager = 2.1.5-%{release}
%endif
%description -n pacemaker
%post -n pacemaker
%on_install pacemaker.service
%preun -n pacemaker
%on_erase pacemaker.service
%postun -n pacemaker
%on_update pacemaker.service
%files -n pacemaker
/usr/sbin/pacemakerd
/usr/sbin/fence_watchdog
/usr/libexec/pacemaker
%{units}/pacemaker.service
%{agents}/pacemaker/controld

%stand_in pacemaker-remote 2.1.5
Requires: pacemaker-cli = 2.1.5-%{release}, pacemaker-libs = 2.1.5-%{release}, resource-agents
%if !%{suse}
Provides: pcmk-cluster-manager = 2.1.5-%{release}
%endif
%description -n pacemaker-remote
%pre -n pacemaker-remote
# As on RHEL, the update fails if the stop fails.
! systemctl -q is-active pacemaker_remote || { install -D /dev/null %{marker}; systemctl stop pacemaker_remote; }
%posttrans -n pacemaker-remote
! rm %{marker} 2>/dev/null || systemctl start pacemaker_remote
%preun -n pacemaker-remote
%on_erase pacemaker_remote.service
%postun -n pacemaker-remote
%on_update pacemaker_remote.service
%files -n pacemaker-remote
/usr/sbin/pacemaker-remoted
%{units}/pacemaker_remote.service

%stand_in pacemaker-cli 2.1.5
Requires: pacemaker-libs = 2.1.5-%{release}, psmisc
%description -n pacemaker-cli
%files -n pacemaker-cli
/usr/sbin/cibadmin
/usr/sbin/crm_*
%{agents}/pacemaker/Dummy

%stand_in pacemaker-libs 2.1.5
Conflicts: sbd < 1.4.2
%description -n pacemaker-libs
%files -n pacemaker-libs

%stand_in corosync 3.1.7
%description -n corosync
%post -n corosync
%on_install corosync.service
%preun -n corosync
%on_erase corosync.service
%files -n corosync
/usr/sbin/corosync*
%{units}/corosync.service

%stand_in sbd 1.5.2
Conflicts: pacemaker-libs < 2.0.5-4
%description -n sbd
%post -n sbd
%on_install sbd.service sbd_remote.service
for unit in sbd sbd_remote; do
  [ $1 = 1 ] || ! systemctl -q is-enabled $unit || systemctl -q reenable $unit || :
done
%preun -n sbd
%on_erase sbd.service sbd_remote.service
%files -n sbd
%config(noreplace) /etc/default/sbd
/usr/sbin/sbd
%{units}/sbd*.service

%stand_in %{shell} 1
%if %{suse}
Requires(pre): pacemaker
%else
Requires: pcmk-cluster-manager >= 2.0.0, pacemaker-cli >= 2.0.0, psmisc
Requires: (corosync >= 2.99 if pacemaker), (libknet1-plugins-all if corosync)
%endif
%description -n %{shell}
%files -n %{shell}
/usr/sbin/%[%{suse} ? "crm" : "pcs"]

%stand_in %{dlm} 4.2.0
Requires: corosync >= 3.1.0
%description -n %{dlm}
%files -n %{dlm}
/usr/sbin/dlm_*

%stand_in booth-site 1.1
Requires: pacemaker >= 1.1.8, resource-agents
%description -n booth-site
%files -n booth-site

%stand_in resource-agents 4.12
%description -n resource-agents
%files -n resource-agents
%{agents}/heartbeat/anything

%stand_in psmisc 23
%description -n psmisc
%files -n psmisc
/usr/bin/fuser

%install
dpkg-deb --fsys-tarfile /var/cache/mainstay-tests/pacemaker-remote.deb | tar -x ./usr/sbin ./lib
install -D -t %{buildroot}/usr/sbin usr/sbin/pacemaker-remoted
install -D -m 644 -t %{buildroot}%{units} lib/systemd/system/pacemaker_remote.service
install -D -t %{buildroot}/usr/libexec/pacemaker /usr/lib/pacemaker/pacemaker-schedulerd
cd /usr/sbin
cp pacemakerd fence_watchdog cibadmin crm_attribute crm_mon crm_resource corosync corosync-cfgtool sbd \
  dlm_controld dlm_stonith %[%{suse} ? "crm" : "pcs"] %{buildroot}/usr/sbin
cd %{units}
cp pacemaker.service corosync.service sbd.service sbd_remote.service %{buildroot}%{units}
cp --parents /etc/default/sbd /usr/bin/fuser %{agents}/pacemaker/controld %{agents}/pacemaker/Dummy \
  %{agents}/heartbeat/anything %{buildroot}
for program in %{buildroot}/usr/sbin/*; do echo "# build-%{release}" >>"$program"; done
