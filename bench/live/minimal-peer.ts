/** The least that a gossip process needs: a UDP socket, a TCP listener, a cipher and a timer. */
const { createCipheriv, createDecipheriv, randomBytes } = process.getBuiltinModule('node:crypto');
const udp = process.getBuiltinModule('node:dgram').createSocket('udp4');
const tcp = process.getBuiltinModule('node:net').createServer();
const key = randomBytes(32);

function ping(): void {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  const packet = [nonce, cipher.update('ready'), cipher.final(), cipher.getAuthTag()];
  udp.send(Buffer.concat(packet), udp.address().port, '127.0.0.1');
}

udp.on('message', (packet) => {
  const cipher = createDecipheriv('aes-256-gcm', key, packet.subarray(0, 12));
  cipher.setAuthTag(packet.subarray(-16));
  console.log(String(Buffer.concat([cipher.update(packet.subarray(12, -16)), cipher.final()])));
  setTimeout(ping, 1000);
});
tcp.listen(0, '127.0.0.1', () => udp.bind(0, '127.0.0.1', ping));
