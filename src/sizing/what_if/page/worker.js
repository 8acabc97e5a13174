// Runs the simulator beside the page. A request is answered at once; then come runs, until all is known or another request comes.
let wasm, timer
const ask = request => {
  const octets = new TextEncoder().encode(JSON.stringify(request)), room = wasm.room(octets.length)
  new Uint8Array(wasm.memory.buffer, room, octets.length).set(octets)
  const at = wasm.ask(), size = new DataView(wasm.memory.buffer).getUint32(at, true)
  return JSON.parse(new TextDecoder().decode(new Uint8Array(wasm.memory.buffer, at + 4, size)))
}
const run = until => {
  let more
  do more = ask({ do: 'run' }).more; while (more && performance.now() < until)
  postMessage({ ...ask({ do: 'show' }), more })
  if (more) timer = setTimeout(() => run(performance.now() + 80))
}
onmessage = async ({ data }) => {
  try {
    if (data instanceof ArrayBuffer) {
      wasm = (await WebAssembly.instantiate(data)).instance.exports
      return postMessage({ ready: true })
    }
    clearTimeout(timer)
    const answer = ask(data)
    postMessage({ ...answer, to: data.do })
    // The first run is shown at once.
    if (data.do == 'print') timer = setTimeout(() => run(0))
    else run(0)
  } catch (error) { postMessage({ stopped: String(error) }) }
}
