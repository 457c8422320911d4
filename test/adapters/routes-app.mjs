// Serves the routes with the framework that is its name. SIGTERM only leaves the cluster.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createAdaptorServer } from '@hono/node-server';
import express from 'express';
import fastify from 'fastify';
import { joinCluster } from 'hearsay';
import { Hono } from 'hono';

const [name, ...seeds] = process.argv.slice(2);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
process.on('SIGTERM', () => void cluster.leave());
const { clusterRoutes } = await import(`hearsay/${name}`);
const [all, health] = [
  clusterRoutes(cluster, { members: true, metrics: true }),
  clusterRoutes(cluster),
];
const servers = {
  express: () => createServer(express().use(all).use('/public', health)),
  hono: () => createAdaptorServer(new Hono().use(all).use('/public/*', health)),
  async fastify() {
    const app = fastify().register(all).register(health, { prefix: '/public' });
    await app.ready();
    return app.server;
  },
};
const http = await servers[name]();
await once(http.listen(0, '127.0.0.1'), 'listening');
console.log(`up ${cluster.self.address} ${http.address().port}`);
