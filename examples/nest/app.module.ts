// NestJS in several processes: a job, a gateway, a throttler and a cache.
import { CacheInterceptor, CacheModule } from '@nestjs/cache-manager';
import { Controller, Get, Injectable, Module, Post } from '@nestjs/common';
import { UseGuards, UseInterceptors } from '@nestjs/common';
import { ThrottlerGuard, ThrottlerModule } from '@nestjs/throttler';
import { WebSocketGateway, WebSocketServer } from '@nestjs/websockets';
import { Cluster } from 'hearsay';
import { Keyv } from 'keyv';
import { createKeyvStore } from 'hearsay/keyv';
import { ClusterJob, createThrottlerStorage, HearsayModule } from 'hearsay/nestjs';
import type { Server } from 'socket.io';

// Without long-polling, a client needs no sticky session.
@WebSocketGateway({ transports: ['websocket'] })
class NewsGateway {
  @WebSocketServer() readonly io!: Server;
}

@Injectable()
class Tasks {
  constructor(private readonly news: NewsGateway) {}

  @ClusterJob('tick', '* * * * * *')
  tick({ due }: { due: Date }): void {
    console.log('runs tick', due.toISOString());
    this.news.io.emit('tick', due.toISOString()); // reaches the clients of all processes
  }
}

@Controller()
class Site {
  @Get('news')
  @UseInterceptors(CacheInterceptor)
  news(): object {
    return { writtenBy: process.pid };
  }

  @Post('login/:user')
  @UseGuards(ThrottlerGuard)
  login(): void {}
}

@Module({
  imports: [
    HearsayModule.forRoot(),
    ThrottlerModule.forRootAsync({
      inject: [Cluster],
      useFactory: (cluster: Cluster) => ({
        throttlers: [{ limit: 5, ttl: 900_000, getTracker: (request) => request.params.user }],
        storage: createThrottlerStorage(cluster),
      }),
    }),
    CacheModule.registerAsync({
      inject: [Cluster],
      useFactory: (cluster: Cluster) => ({ stores: new Keyv({ store: createKeyvStore(cluster) }) }),
    }),
  ],
  controllers: [Site],
  providers: [NewsGateway, Tasks],
})
export class AppModule {}
