# The configuration may contain passwords. It travels on standard input, and only redacted output is shown.
- name: Show what would be done
  ansible.builtin.debug:
    msg: the configuration would be loaded into the new cluster
  changed_when: true
  when: ansible_check_mode and not mainstay_members

- name: Compare and load the configuration
  when: mainstay_members | length > 0 or not ansible_check_mode
  delegate_to: "{{ mainstay_first }}"
  vars:
    mainstay_load_flags: "{{ '--replace' if mainstay_configuration_replace | bool else '' }}"
  block:
    - name: Compare the configuration
      ansible.builtin.command:
        cmd: /usr/sbin/mainstay configure diff --redact {{ mainstay_load_flags }} -
        stdin: "{{ mainstay_configuration }}"
      check_mode: false
      changed_when: false
      failed_when: false
      no_log: true
      register: mainstay_diff

    - name: Report an invalid configuration
      ansible.builtin.fail:
        msg: "{{ mainstay_diff.stderr_lines | default('mainstay could not be run', true) }}"
      when: mainstay_diff.rc != 0

    - name: Preview the effect on the resources
      ansible.builtin.command:
        cmd: /usr/sbin/mainstay plan -- configure load --quiet {{ mainstay_load_flags }} /dev/stdin
        stdin: "{{ mainstay_configuration }}"
      check_mode: false
      changed_when: false
      no_log: true
      register: mainstay_plan
      when: mainstay_diff.stdout | length > 0

    - name: Show the plan
      ansible.builtin.debug:
        msg:
          changes: "{{ mainstay_diff.stdout_lines }}"
          warnings: "{{ mainstay_diff.stderr_lines }}"
          # The indented lines repeat the changes, without redaction.
          actions: "{{ mainstay_plan.stdout_lines | reject('match', ' ') | list }}"
      changed_when: ansible_check_mode
      when: mainstay_diff.stdout | length > 0

    - name: Load the configuration
      ansible.builtin.command:
        cmd: /usr/sbin/mainstay configure load --quiet {{ mainstay_load_flags }} -
        stdin: "{{ mainstay_configuration }}"
      no_log: true
      when: mainstay_diff.stdout | length > 0 and not ansible_check_mode

    - name: Wait until the cluster is idle
      ansible.builtin.command: /usr/sbin/mainstay wait --timeout {{ mainstay_timeout | quote }}
      changed_when: false
      when: mainstay_diff.stdout | length > 0 and not ansible_check_mode
