# The output of "init" and "invite", and the command line of "join", contain a join token.
- name: Show what would be done
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} would {{ 'create' if inventory_hostname == mainstay_first else 'join' }} the cluster"
  changed_when: true
  when: ansible_check_mode

- name: Add the node
  when: not ansible_check_mode
  vars:
    mainstay_address_flags: "{{ ['--addr', mainstay_addresses | join(',')] if mainstay_addresses else [] }}"
  block:
    - name: Create the cluster
      ansible.builtin.command:
        argv: >-
          {{ ['/usr/sbin/mainstay', 'init', '--valid', '1s', '--cluster', mainstay_cluster_name] + mainstay_address_flags
             + (['--stall-tolerance', mainstay_stall_tolerance] if mainstay_stall_tolerance else []) }}
      no_log: true
      register: mainstay_init
      when: inventory_hostname == mainstay_first

    - name: Create a join token
      ansible.builtin.command: /usr/sbin/mainstay invite --valid 5m
      delegate_to: "{{ mainstay_first }}"
      changed_when: false
      no_log: true
      register: mainstay_invite
      when: inventory_hostname != mainstay_first

    - name: Join the cluster
      ansible.builtin.command:
        argv: "{{ ['/usr/sbin/mainstay', 'join', mainstay_invite.stdout] + mainstay_address_flags }}"
      no_log: true
      register: mainstay_join
      when: inventory_hostname != mainstay_first

    - name: Wait until the cluster is idle
      ansible.builtin.command: /usr/sbin/mainstay wait --timeout {{ mainstay_timeout | quote }}
      changed_when: false
  rescue:
    - name: Report the error without the token
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stderr | default('the command could not be run', true) | regex_replace('mainstay1-\\S+', 'TOKEN') }}"
