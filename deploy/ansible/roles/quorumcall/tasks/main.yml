---
- name: Require one host at a time
  ansible.builtin.assert:
    that: ansible_play_batch | length == 1
    fail_msg: "Restarting several hosts at once can lose the quorum. Set `serial: 1` on the play."
    quiet: true

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ quorumcall_package }}"
    dest: /var/cache/quorumcall.deb
    mode: "0644"
  register: quorumcall_package_copy

# The package never restarts a service.
- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/quorumcall.deb
    allow_downgrade: true
  when: not (ansible_check_mode and quorumcall_package_copy is changed)

# The apt module compares only versions.
- name: Reinstall a package that was rebuilt with the same version
  ansible.builtin.shell: |
    wanted=$(dpkg-deb --info /var/cache/quorumcall.deb md5sums) || exit
    [ "$wanted" = "$(dpkg-query --control-show quorumcall md5sums)" ] ||
      dpkg --force-confold --install /var/cache/quorumcall.deb
  register: quorumcall_reinstall
  changed_when: quorumcall_reinstall.stdout | length > 0

- name: Deploy the {{ quorumcall_component }}
  ansible.builtin.include_tasks: "{{ quorumcall_component }}.yml"
