/** A clock in a worker, see events.js. */
setInterval(() => postMessage(0), 250)
