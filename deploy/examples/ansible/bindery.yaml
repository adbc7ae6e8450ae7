# Sets up the hosts of the description cluster.yaml, which must be next to this playbook.
# "Automate with Ansible" in docs/install.md has the inventory and the commands.

- name: Write the archives
  hosts: admin
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Without it, bindery hosts creates a new CA, whose certificates would cut each node off from the others.
    - name: Check that bindery-ca is next to the playbook, unless the cluster is new
      ansible.builtin.stat: { path: "{{ playbook_dir }}/bindery-ca/ca.key", get_checksum: false }
      when: not bindery_init | default(false) | bool
      register: ca
      failed_when: not ca.stat.exists

    - name: Run bindery hosts
      ansible.builtin.command:
        argv: [ bindery, hosts, "{{ playbook_dir }}/cluster.yaml" ]
      register: archives
      changed_when: "'nothing has changed' not in archives.stderr"

    - name: Show the steps and warnings
      ansible.builtin.debug:
        msg: "{{ archives.stdout_lines + archives.stderr_lines }}"

# The nodes take turns, so that a failure stops the run before it costs the quorum.
- name: Set up the nodes
  hosts: nodes
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    # With these files in place, the next archive reports only a changed configuration.
    - &certificates
      name: Unpack the certificates, which need no restart
      ansible.builtin.unarchive:
        src: "{{ playbook_dir }}/bindery-hosts/renewal/{{ inventory_hostname }}.tar"
        dest: /

    - &configuration
      name: Unpack the configuration
      ansible.builtin.unarchive:
        src: "{{ playbook_dir }}/bindery-hosts/{{ inventory_hostname }}.tar"
        dest: /
      register: configuration

    - name: Permit the node to create a new, empty cluster
      ansible.builtin.command: bindery node --init --config /etc/bindery/bindery.yaml
      when: bindery_init | default(false) | bool
      register: init
      changed_when: "'initialized' in init.stdout"

    - name: Start the node
      ansible.builtin.systemd: { name: bindery, enabled: true, state: started, daemon_reload: true }
      register: start

    - name: Restart a node that ran with the previous configuration
      when: configuration is changed and start.status.ActiveState == 'active'
      block:
        - &healthy
          name: Wait until all nodes are ready
          ansible.builtin.command: bindery health
          register: health
          until: health.rc == 0
          retries: 30
          delay: 2
          changed_when: false

        - name: Restart the node
          ansible.builtin.systemd: { name: bindery, state: restarted }

        - *healthy

- name: Set up the feeders and the operator's host
  hosts: all:!nodes
  gather_facts: false
  serial: 1
  tasks:
    - *certificates
    - *configuration

- name: Start the feeders
  hosts: feeders
  gather_facts: false
  serial: 1
  tasks:
    - name: Start the feeder, or restart it with its new configuration
      ansible.builtin.systemd:
        name: "{{ bindery_feeder }}"
        enabled: true
        state: "{{ 'restarted' if configuration is changed else 'started' }}"
        daemon_reload: true
