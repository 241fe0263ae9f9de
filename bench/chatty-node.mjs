/**
 * A hosted node that answers each chat message with another one, as fast as it can. Every second it prints to stderr
 * how many it has received.
 */
let name = '';
let rest = '';
let heard = 0;
const payload = 'x'.repeat(60);
process.stdin.setEncoding('utf8').on('data', (text) => {
  const lines = (rest + text).split('\n');
  rest = lines.pop();
  let out = '';
  for (const line of lines) {
    const { src, body } = JSON.parse(line);
    if (body.type === 'init') {
      name = body.node_id;
      out += `{"src":"${name}","dest":"${src}","body":{"type":"init_ok","in_reply_to":${body.msg_id}}}\n`;
      const others = body.node_ids.filter((id) => id !== name);
      for (let at = 0; at < 50; at++) for (const id of others) out += said(id);
      setInterval(() => process.stderr.write(`${heard}\n`), 1_000);
    } else if (body.type === 'echo') {
      const answer = `"type":"echo_ok","echo":"${body.echo}","in_reply_to":${body.msg_id}`;
      out += `{"src":"${name}","dest":"${src}","body":{${answer}}}\n`;
    } else if (body.type === 'chat') {
      heard++;
      out += said(src);
    }
  }
  if (out !== '') process.stdout.write(out);
});
const said = (to) => `{"src":"${name}","dest":"${to}","body":{"type":"chat","text":"${payload}"}}\n`;
