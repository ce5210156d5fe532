// Calls Reads.GetCluster with @grpc/grpc-js, and prints the answer in hex: call.js ADDRESS NAME IDENTITY

const fs = require('fs')
const grpc = require('@grpc/grpc-js')

const [address, name, identity] = process.argv.slice(2)
const pem = fs.readFileSync(identity)
const options = { 'grpc.ssl_target_name_override': name }
const client = new grpc.Client(address, grpc.credentials.createSsl(pem, pem, pem), options)
const asItIs = (bytes) => bytes
const path = '/quorumcall.api.v1.Reads/GetCluster'
const call = { deadline: Date.now() + 60_000, waitForReady: true }
client.makeUnaryRequest(path, asItIs, asItIs, Buffer.alloc(0), call, (error, answer) => {
  if (error) throw error
  console.log(answer.toString('hex'))
  client.close()
})
