---
- name: Require a backup and its key
  ansible.builtin.assert:
    that: quorumcall_restore_source | length > 0 and quorumcall_recovery_key_file | length > 0
    fail_msg: Set quorumcall_restore_source and quorumcall_recovery_key_file.
    quiet: true

- name: Check that no cluster exists
  ansible.builtin.import_tasks: first-node.yml
  vars:
    quorumcall_remedy: Join this host instead, or first stop every node and empty its data directory.

- name: Restore the backup
  ansible.builtin.command:
    cmd: >-
      runuser -u quorumcall -- quorumcall node restore {{ quorumcall_restore_source | quote }} --data {{ quorumcall_data }}
      --site {{ quorumcall_site | quote }} --profile {{ quorumcall_profile }} --passphrase-file - --reason Ansible
      --listen {{ quorumcall_node_listen | quote }} --address {{ quorumcall_node_address | quote }}
      {{ quorumcall_restore_options | map('quote') | join(' ') }}
    stdin: "{{ lookup('ansible.builtin.file', quorumcall_recovery_key_file) }}"
  environment: "{{ quorumcall_node_environment | combine(quorumcall_restore_environment) }}"
  changed_when: true
  failed_when: false
  register: quorumcall_restore
  no_log: true

# no_log hides the command's output together with the key.
- name: Report the restore
  ansible.builtin.assert:
    that: quorumcall_restore.rc == 0
    fail_msg: "{{ quorumcall_restore.stderr | default(quorumcall_restore.msg) }}"
    success_msg: "{{ quorumcall_restore.stdout_lines | default([]) + quorumcall_restore.stderr_lines | default([]) }}"

- name: Replace a lost identity
  when: quorumcall_identity | expanduser is not exists
  block:
    # A restore with a new CA has issued one already.
    - name: Issue the operator's identity
      ansible.builtin.command:
        cmd: >-
          runuser -u quorumcall -- quorumcall node issue --authority {{ quorumcall_data }}/authority.pem --principal operator
          --endpoint {{ quorumcall_node_address | quote }} --out {{ quorumcall_data }}/operator.identity
        creates: "{{ quorumcall_data }}/operator.identity"

    - name: Move the identity to the control node
      ansible.builtin.import_tasks: identity.yml
