import './softphone-browser.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {levelOf} from '../../app/softphone/level-meter.js'
import {QualityMeter, rateQuality} from '../../app/softphone/quality.js'
import {deviceOptions} from '../../app/softphone/settings.js'

const inbound = (packetsReceived, packetsLost, jitter = 0) => ({
  type: 'inbound-rtp',
  packetsReceived,
  packetsLost,
  jitter,
})

test('sent packets count once Asterisk has reported on them', () => {
  const meter = new QualityMeter()
  const outbound = {type: 'outbound-rtp', packetsSent: 100}
  meter.add([outbound])
  assert.equal(meter.totals, undefined)
  meter.add([inbound(98, 2, 0.004), outbound])
  assert.deepEqual(meter.current, {loss: 0.02, jitterMs: 4})
  meter.add([inbound(98, 2, 0.004), outbound, {type: 'remote-inbound-rtp', packetsLost: 8, jitter: 0.02}])
  const {packets, lost, jitter_ms} = meter.totals
  assert.deepEqual([packets, lost, jitter_ms], [200, 10, 12])
})

test('the current loss recovers after a burst, which the totals keep', () => {
  const meter = new QualityMeter()
  meter.add([inbound(30, 20)])
  assert.equal(rateQuality(meter.current), 'bad')
  for (let second = 1; second <= 10; second++) meter.add([inbound(30 + 50 * second, 20)])
  assert.deepEqual([rateQuality(meter.current), meter.totals.lost], ['good', 20])
})

test('duplicate packets do not make the loss negative', () => {
  const meter = new QualityMeter()
  meter.add([inbound(50, -3)])
  assert.deepEqual([meter.current.loss, meter.totals.lost], [0, 0])
})

test('the level meter spans 60 dB', () => {
  const percents = [0, 0.001, 0.1, 2].map(amplitude =>
    Math.round(100 * levelOf(Float32Array.of(amplitude, -amplitude))),
  )
  assert.deepEqual(percents, [0, 0, 67, 100])
})

test('an unplugged device stays in its list', () => {
  const devices = [
    {kind: 'audioinput', deviceId: 'default', label: 'Default'},
    {kind: 'audioinput', deviceId: 'a', label: ''},
    {kind: 'audiooutput', deviceId: 'b', label: 'Speakers'},
  ]
  const labels = deviceOptions(devices, 'audioinput', 'gone').map(({label}) => label)
  assert.deepEqual(labels, ['System default', 'Device 1', 'Disconnected (using the system default)'])
})
