---
- name: Look for an existing node
  ansible.builtin.stat:
    path: "{{ quorumcall_data }}/node.toml"
  register: quorumcall_node_file

- name: Restore the cluster
  ansible.builtin.include_tasks: restore.yml
  when:
    - inventory_hostname == quorumcall_restore_host
    - not quorumcall_node_file.stat.exists

# An identity on the control node proves that a cluster exists.
- name: Bootstrap the cluster
  ansible.builtin.include_tasks: bootstrap.yml
  when:
    - inventory_hostname == quorumcall_bootstrap_host
    - quorumcall_identity | expanduser is not exists

- name: Require an admin's identity
  ansible.builtin.assert:
    that: quorumcall_identity | expanduser is exists
    fail_msg: >-
      {{ quorumcall_identity }} does not exist. Set quorumcall_identity to an admin's identity, or create a new cluster with
      `--extra-vars quorumcall_bootstrap_host={{ inventory_hostname }}`.
    quiet: true

- name: Keep the admin's identity out of the inventory's Git repository
  ansible.builtin.lineinfile:
    path: "{{ inventory_dir }}/.gitignore"
    line: /operator.identity
    create: true
    mode: "0644"
  delegate_to: localhost
  become: false
  when: inventory_dir is defined and quorumcall_identity == inventory_dir ~ '/operator.identity'

- name: Join the cluster
  ansible.builtin.include_tasks: join.yml
  when:
    - not quorumcall_node_file.stat.exists
    - quorumcall_init | default({}) is not changed
    - inventory_hostname != quorumcall_restore_host

- name: Run the node
  ansible.builtin.import_tasks: service.yml
  vars:
    quorumcall_environment: "{{ quorumcall_node_environment }}"
    quorumcall_settings: "{{ quorumcall_node_environment }}"

# A node that was merely stopped is not awaited: the quorum may depend on later hosts of the play.
- name: Wait for the new or restarted node
  ansible.builtin.import_tasks: wait.yml
  when: quorumcall_process is changed or not quorumcall_node_file.stat.exists or inventory_hostname == ansible_play_hosts_all[-1]

- name: Apply the contact centre's configuration
  ansible.builtin.command: >-
    {{ quorumcall_admin }} apply --file {{ quorumcall_centre_file | quote }} --reason Ansible --output json
    {{ '--dry-run' if ansible_check_mode else '--yes' }}
  delegate_to: localhost
  become: false
  check_mode: false
  register: quorumcall_apply
  changed_when: quorumcall_apply.rc == 0 and (quorumcall_apply.stdout | from_json).changes | length > 0
  when:
    - quorumcall_centre_file | length > 0
    - inventory_hostname == ansible_play_hosts_all[-1]

- name: Report the accounts that the configuration omits
  ansible.builtin.debug:
    msg: >-
      Not in {{ quorumcall_centre_file }}, and NOT REMOVED: {{ quorumcall_unlisted | map(attribute='id') | unique | join(', ') }}.
      To end their access, run `quorumcall apply --prune`.
  vars:
    quorumcall_unlisted: "{{ (quorumcall_apply.stdout | from_json).unlisted | default([]) }}"
  when: quorumcall_apply is not skipped and quorumcall_unlisted | length > 0
