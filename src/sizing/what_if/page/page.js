const $ = id => document.getElementById(id), site = JSON.parse($('site').textContent)
let worker, busy = true, waiting, former, stopped
const inputs = () => [...$('controls').querySelectorAll('input,select')]
const choice = it => +(it.selectedIndex ?? it.value)
const trouble = text => { $('trouble').hidden = !text; $('trouble').textContent = text }
// Quotes an argument for a shell, by the rules of `format::shell_quote`.
const quote = text => /^[\p{L}\p{N}/._+=:@%,-]+$/u.test(text) ? text
  : /["$`\\!]/.test(text) ? "'" + text.replaceAll("'", "'\\''") + "'" : '"' + text + '"'
const quotePath = path => quote(path.startsWith('-') ? './' + path : path)
// One request at a time; of those that come meanwhile the last one counts.
const send = request => {
  if (busy) return waiting = request
  busy = true
  if (stopped) request = { do: 'open', ...site }
  stopped = false
  worker.postMessage(request)
}
const set = () => {
  const all = inputs(), changed = all.filter(it => choice(it) != it.dataset.now)
  send({ do: 'set', choices: all.map(choice) })
  $('back').disabled = !changed.length
  const value = it => it.name + '=' + encodeURIComponent(it.dataset.values.split('|')[choice(it)])
  try { history.replaceState(null, '', '#' + changed.map(value).join('&')) } catch {}
}
const choose = (it, at) => { if (it.options) it.selectedIndex = at; else it.value = at }
// What the address says.
const recall = () => {
  const said = new URLSearchParams(location.hash.slice(1))
  for (const it of inputs()) {
    const at = it.dataset.values.split('|').indexOf(said.get(it.name))
    if (at >= 0) choose(it, at)
  }
  if (inputs().some(it => choice(it) != it.dataset.now)) set()
}
const open = (name, text) => { Object.assign(site, { name, text }); send({ do: 'open', ...site }) }
const tell = data => {
  if (data.ready) {
    busy = false
    // What has stopped it once is not tried again by itself.
    return stopped || open(site.name, site.text)
  }
  if (data.stopped) {
    trouble('This scenario is too large for the browser; run it with faxsim on the command line. (' + data.stopped + ')')
    busy = stopped = true
    return start()
  }
  for (const [id, html] of Object.entries(data.html ?? {})) if ($(id) && $(id).innerHTML != html) $(id).innerHTML = html
  for (const it of inputs()) if (it.type == 'range') it.setAttribute('aria-valuetext', $('o' + it.id.slice(1)).textContent)
  if (data.to) {
    busy = false
    $('problem').textContent = data.problem ?? ''
    if (data.problem) { trouble(data.to == 'open' && !former ? data.problem : ''); $('scenario').open = true }
    else trouble('')
  }
  if (data.text !== undefined && document.activeElement != $('text')) $('text').value = data.text
  if (data.printed !== undefined) $('printed').textContent = data.printed
  else if (data.to && $('print').open && !data.problem) waiting ??= { do: 'print' }
  if (data.to == 'open' && !data.problem) {
    if (document.activeElement != $('text')) $('text').value = site.text
    $('back').disabled = true
    $('command').textContent = 'faxsim run ' + quotePath(site.name) + '\nfaxsim plan ' + quotePath(site.name) +
      (site.targets ?? []).map(it => ' --target ' + quote(it)).join('')
    document.title = 'What if? ' + data.title
    $('title').textContent = data.title + '.'
    // Without a question there is what comes of a run.
    if (!inputs().length) $('scenario').open = $('print').open = true
    if (!former) recall()
    former = true
  }
  // After each answer come runs, if there are any.
  document.body.dataset.state = busy || data.to || data.more ? 'computes' : 'done'
  if (!busy && waiting) { const next = waiting; waiting = undefined; send(next) }
}
// Reverses `encode_base85` in page.rs.
const decodeBase85 = text => {
  const words = new DataView(new ArrayBuffer(text.length / 5 * 4))
  for (let start = 0; start < text.length; start += 5) {
    let word = 0
    for (let index = start; index < start + 5; index++) {
      const code = text.charCodeAt(index)
      word = word * 85 + code - (code > 60 ? 36 : 35)
    }
    words.setUint32(start / 5 * 4, word)
  }
  return words.buffer
}
const start = async () => {
  worker?.terminate()
  worker = new Worker(URL.createObjectURL(new Blob([$('worker').textContent], { type: 'text/javascript' })))
  worker.onmessage = ({ data }) => tell(data)
  const packed = decodeBase85($('module').textContent).slice(0, Number($('module').dataset.length))
  const module = await new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer()
  worker.postMessage(module, [module])
}
$('controls').addEventListener('input', set)
$('controls').addEventListener('submit', event => event.preventDefault())
$('back').onclick = () => { for (const it of inputs()) choose(it, it.dataset.now); set(); inputs()[0]?.focus() }
let typed
$('text').oninput = () => { clearTimeout(typed); typed = setTimeout(() => open(site.name, $('text').value), 400) }
$('save').onclick = () => {
  $('save').download = site.name
  $('save').href = URL.createObjectURL(new Blob([$('text').value], { type: 'application/toml' }))
}
$('save').href = '#'
$('print').ontoggle = () => { if ($('print').open) send({ do: 'print' }) }
const take = async file => { if (file) { $('text').blur(); open(file.name, await file.text()) } }
$('file').onchange = event => take(event.target.files[0])
addEventListener('dragover', event => event.preventDefault())
addEventListener('drop', event => { event.preventDefault(); take(event.dataTransfer.files[0]) })
start().catch(error => trouble('This browser cannot run the simulation: ' + error))
