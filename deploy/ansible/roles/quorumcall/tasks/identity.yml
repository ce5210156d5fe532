---
# The fetch module would create the file with the default, world-readable mode.
- name: Read the first operator's identity
  ansible.builtin.slurp:
    src: "{{ quorumcall_data }}/operator.identity"
  register: quorumcall_operator
  no_log: true

- name: Store the identity on the control node
  ansible.builtin.copy:
    content: "{{ quorumcall_operator.content | b64decode }}"
    dest: "{{ quorumcall_identity }}"
    mode: "0600"
  delegate_to: localhost
  become: false
  no_log: true

- name: Delete the identity from the host
  ansible.builtin.file:
    path: "{{ quorumcall_data }}/operator.identity"
    state: absent
