import assert from 'node:assert/strict'
import {test} from 'node:test'
import {addressCommand} from '../../app/screens/admin/sites/address-command.js'

test('the command for a new address suits the installation, and holds only an address', () => {
  assert.equal(
    addressCommand('serve', 2, 'lviv.desk.example:7400'),
    'quorumcall serve --address lviv.desk.example:7400',
  )
  assert.equal(addressCommand('separate', 2, '[fd00::2]:7400'), "quorumcall node address 2 '[fd00::2]:7400'")
  for (const invalid of ['lviv', 'a:1; reboot', '--data:1']) assert.equal(addressCommand('serve', 2, invalid), null)
})
