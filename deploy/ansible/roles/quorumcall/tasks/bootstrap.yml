---
- name: Check that no cluster exists
  ansible.builtin.import_tasks: first-node.yml
  vars:
    quorumcall_remedy: Set quorumcall_identity to an admin's identity.

- name: Create the first node
  ansible.builtin.command:
    cmd: >-
      runuser -u quorumcall -- quorumcall node init --data {{ quorumcall_data }}
      --cluster {{ quorumcall_cluster_name | quote }} --site {{ quorumcall_site | quote }} --profile {{ quorumcall_profile }}
      --listen {{ quorumcall_node_listen | quote }} --address {{ quorumcall_node_address | quote }}
    creates: "{{ quorumcall_data }}/node.toml"
  register: quorumcall_init

- name: Move the identity to the control node
  ansible.builtin.import_tasks: identity.yml
