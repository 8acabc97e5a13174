// Uses the page that answers back as a reader does.
const when = is => new Promise((done, fail) => {
  const look = setInterval(() => { if (is()) { clearInterval(look); done() } }, 5)
  setTimeout(() => { clearInterval(look); fail(`timed out waiting for ${is}`) }, 180000)
})
const said = () => $('say').textContent
// The headline also changes by itself as runs finish, so wait for the text that the change should cause.
const change = async (input, value, expected) => {
  if (input.options) input.selectedIndex = value; else input.value = value
  input.dispatchEvent(new Event('input', { bubbles: true }))
  await when(() => said().includes(expected))
}
const useIt = async elsewhere => {
  const seen = {}
  await when(() => $('results').querySelector('b'))
  seen.first = said()
  const lines = document.querySelector('[name=lines]')
  await change(lines, lines.max, '8 lines')
  seen.slid = said()
  seen.text = $('text').value
  seen.address = location.hash
  await change(document.querySelector('[name=down]'), 1, ' down from ')
  seen.down = said()
  // The page overwrites the text unless the reader is editing it.
  $('text').focus()
  $('text').value = $('text').value.replace('length = "10 h"', 'length = "10 x"')
  $('text').dispatchEvent(new Event('input'))
  await when(() => $('problem').textContent)
  seen.problem = $('problem').textContent
  $('back').click()
  await when(() => !said().startsWith('With'))
  seen.back = said()
  // What a page could do that sends something: a picture, and a request.
  const picture = new Image()
  const failed = new Promise(done => { picture.onerror = () => done(true) })
  picture.src = elsewhere
  seen.refused = await failed && await fetch(elsewhere).then(() => false, () => true)
  return seen
}
// Takes the first server down, and gives the second trunk the channels that the page asks for.
const sizeTrunk = async () => {
  const seen = {}
  await when(() => $('results').querySelector('b'))
  const sliders = [...document.querySelectorAll('.supply input')]
  seen.labels = sliders.map(it => it.labels[0].firstChild.textContent.trim())
  await change(document.querySelector('[name=down]'), 1, ' are needed')
  seen.down = said()
  seen.unused = $('o0').textContent
  await change(sliders[1], sliders[1].dataset.values.split('|').indexOf('18'), 'enough for')
  seen.slid = said()
  seen.text = $('text').value
  seen.address = location.hash
  return seen
}
const printAll = async scenarios => {
  const seen = {}
  await when(() => $('results').querySelector('b'))
  let heard
  worker.onmessage = ({ data }) => heard?.(data)
  const ask = (request, is) => new Promise(done => {
    heard = data => { if (is(data)) done(data) }
    worker.postMessage(request)
  })
  for (const scenario of scenarios) {
    const opened = await ask(scenario, data => data.to == 'open')
    const printed = opened.problem ? opened : await ask({ do: 'print' }, data => data.to == 'print')
    seen[scenario.name] = printed.printed ?? printed.problem
  }
  return seen
}
const drive = (use, given) => use(given).catch(error => ({ error: String(error), headline: said() }))
  .then(seen => console.log('SEEN ' + JSON.stringify(seen) + ' SEEN'))
