/** The callback dialog shows the chosen time as the customer's clock does. */
import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {describeCustomerTime} from '../../app/screens/agent/dialogs/callback.js'

const attributes = {'campaign.time_zone': 'America/New_York', 'campaign.hours': '09:00-20:00 12345'}

test('a callback shows the time and calling hours of the customer', () => {
  const text = describeCustomerTime(attributes, Date.parse('2027-01-15T07:25:00Z'))
  assert.match(text, /02:25.*America\/New_York.*09:00-20:00/)
})

test('an incomplete time is shown as unknown', () => {
  assert.match(describeCustomerTime(attributes, Number.NaN), /time: \W?–/)
})
