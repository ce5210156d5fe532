import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {holderOf, isPrivateKey, keyOwners, serviceAccounts, sshKeyOwners} from '../../app/screens/admin/keys/model.js'
import {joinPeople, statusOf} from '../../app/screens/admin/people/model.js'

const principals = [
  {id: 'bi', roles: ['viewer']},
  {id: 'crm', roles: ['ingress']},
  {id: 'gateway-main', roles: ['gateway', 'ingress']},
  {id: 'root', roles: ['admin']},
  {id: 'wallboards', roles: ['wallboard']},
]
const config = {agents: [], principals: principals.map(entry => ({entry}))}
const credentials = {bi: {api_keys: [{}]}, root: {api_keys: [{}], password_set_at: 'x'}}
const accounts = [
  ...principals.map(({id, roles}) => ({principal: id, roles, api_keys: [], ...credentials[id]})),
  {principal: 'vira', roles: ['supervisor'], api_keys: [], sso: {subject: '7'}},
]

test('service accounts are listed with or without a key, but gateways and people are not', () => {
  const ids = serviceAccounts(config, accounts).map(({entry}) => entry.id)
  assert.deepEqual(ids, ['bi', 'crm', 'wallboards'])
})

test('gateways and users with only group roles cannot own a key', () => {
  const ids = keyOwners(config, accounts).map(({principal}) => principal)
  assert.deepEqual(ids, ['crm', 'bi', 'root'])
})

test('a user with only group roles is listed among the people', () => {
  const vira = joinPeople(config, accounts).find(({id}) => id === 'vira')
  assert.equal(statusOf(vira.account), 'active')
})

test('SSH keys belong to accounts with a role in the console', () => {
  assert.deepEqual(
    sshKeyOwners(config, accounts).map(({principal}) => principal),
    ['bi', 'root'],
  )
})

test('a pasted SSH key is recognised as private, or as already registered', () => {
  assert.ok(['-----BEGIN RSA PRIVATE KEY-----', 'PuTTY-User-Key-File-3: ssh-rsa'].every(isPrivateKey))
  assert.ok(!isPrivateKey('ssh-ed25519 AAAAkey private laptop'))
  const holders = [{principal: 'old'}, {principal: 'vira', ssh_public_keys: [{key: 'ssh-ed25519 AAAAkey'}]}]
  assert.equal(holderOf('---- BEGIN SSH2 PUBLIC KEY ----\nAAAA\nkey\n', holders)?.principal, 'vira')
  assert.equal(holderOf('ssh-ed25519 AAAAother', holders), undefined)
})
