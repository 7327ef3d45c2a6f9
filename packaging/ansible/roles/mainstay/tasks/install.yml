- name: Copy the package
  ansible.builtin.copy:
    src: "{{ mainstay_package }}"
    dest: /var/cache/mainstay/
    mode: "0644"
  diff: false
  register: mainstay_copy
  when: mainstay_package | length > 0

- name: Install the Debian package
  ansible.builtin.apt:
    deb: /var/cache/mainstay/{{ mainstay_package | basename }}
  register: mainstay_deb
  when: mainstay_package.endswith('.deb') and not (ansible_check_mode and mainstay_copy is changed)

- name: Install the RPM package
  ansible.builtin.package:
    name: /var/cache/mainstay/{{ mainstay_package | basename }}
    disable_gpg_check: true # a release signs its checksums, not the RPM
  register: mainstay_rpm
  when: mainstay_package | length > 0 and not mainstay_package.endswith('.deb') and not (ansible_check_mode and mainstay_copy is changed)

- name: Install the package from a repository
  ansible.builtin.package:
    name: mainstay
  when: mainstay_package | length == 0

# A package installs successfully even if it has to leave the old daemon running.
- name: Make sure that the installed version is running
  ansible.builtin.command:
    argv: [/usr/sbin/mainstay, replace-daemon, --if-outdated]
  register: mainstay_replace
  changed_when: "'the new daemon is running' in mainstay_replace.stdout"
  failed_when: mainstay_replace.rc not in [0, 64] # 64: an older version lacks the command
  when: inventory_hostname in mainstay_members and not ansible_check_mode

- name: Wait for the upgraded node
  ansible.builtin.shell: |
    ! systemctl -q is-active mainstay || /usr/sbin/mainstay wait --timeout {{ mainstay_timeout | quote }}
  changed_when: false
  when: inventory_hostname in mainstay_members and (mainstay_deb is changed or mainstay_rpm is changed or mainstay_replace is changed)
