module.exports = {
  apps: [
    {
      name: 'web',
      script: 'app.mjs',
      exec_mode: 'cluster',
      instances: 4,
      listen_timeout: 60_000, // A reload waits this long for the new process and its migrations.
      kill_timeout: 20_000, // Time for open requests and for leave(). The default is 1.6 s.
    },
  ],
};
