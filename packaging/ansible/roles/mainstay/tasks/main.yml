- name: Set up Mainstay
  # A node that failed must not be mistaken for one that is not part of the cluster.
  any_errors_fatal: true
  block:
    - name: Check the list of nodes
      ansible.builtin.assert:
        that: inventory_hostname in mainstay_hosts
        fail_msg: "{{ inventory_hostname }} is not in mainstay_hosts"
        quiet: true

    - name: Look for an existing cluster on all nodes
      # A migrated node has corosync.conf in place of cluster.conf, but it has a CIB.
      ansible.builtin.command:
        argv: [test, -e, /etc/mainstay/cluster.conf, -o, -e, /var/lib/mainstay/cib.xml]
      delegate_to: "{{ item }}"
      loop: "{{ mainstay_hosts }}"
      run_once: true
      check_mode: false
      changed_when: false
      failed_when: mainstay_probe.rc not in [0, 1]
      register: mainstay_probe

    - name: Choose the node that invites the others
      ansible.builtin.set_fact:
        mainstay_members: "{{ members }}"
        mainstay_first: "{{ (members + ansible_play_batch) | first }}"
      vars:
        members: "{{ mainstay_probe.results | selectattr('rc', 'eq', 0) | map(attribute='item') | list }}"

    - name: Install the package, one node at a time
      ansible.builtin.include_tasks: install.yml
      loop: "{{ ansible_play_batch }}"
      loop_control: {loop_var: mainstay_turn}
      when: inventory_hostname == mainstay_turn

    - name: Start the existing nodes
      ansible.builtin.systemd:
        name: mainstay
        state: started
      when: inventory_hostname in mainstay_members

    # A separate task, because Ansible runs the includes of a loop in no particular order.
    - name: Create the cluster on the first node
      ansible.builtin.include_tasks: join.yml
      when: inventory_hostname == mainstay_first and not mainstay_members

    - name: Add the new nodes, one at a time
      ansible.builtin.include_tasks: join.yml
      loop: "{{ ansible_play_batch | reject('in', mainstay_members + [mainstay_first]) | list }}"
      loop_control: {loop_var: mainstay_turn}
      when: inventory_hostname == mainstay_turn

    - name: Choose whether the daemon starts at boot
      ansible.builtin.systemd:
        name: mainstay
        enabled: "{{ mainstay_start_at_boot }}"
      when: inventory_hostname in mainstay_members or not ansible_check_mode

    - name: Apply the configuration
      ansible.builtin.include_tasks: configure.yml
      when: inventory_hostname == ansible_play_batch[0] and mainstay_configuration | length > 0
