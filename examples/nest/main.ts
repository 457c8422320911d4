import { NestFactory } from '@nestjs/core';
import { ClusterIoAdapter } from 'hearsay/nestjs/socket.io';
import { AppModule } from './app.module.js';

async function bootstrap(): Promise<void> {
  const app = await NestFactory.create(AppModule);
  app.useWebSocketAdapter(new ClusterIoAdapter(app));
  app.enableShutdownHooks();
  await app.listen(process.env.PORT ?? 3000, process.env.HOST ?? '0.0.0.0');
  console.log('serves', await app.getUrl());
}

void bootstrap();
