---
- name: Look for nodes on the other hosts
  ansible.builtin.stat:
    path: "{{ quorumcall_data }}/node.toml"
  delegate_to: "{{ item }}"
  loop: "{{ groups.quorumcall_nodes | default(ansible_play_hosts_all) | difference([inventory_hostname]) }}"
  register: quorumcall_peer_files

- name: Reject a second cluster
  ansible.builtin.assert:
    that: quorumcall_peer_files.results | selectattr('stat.exists') | length == 0
    fail_msg: Another host already has a node, so the cluster exists. {{ quorumcall_remedy }}
    quiet: true
