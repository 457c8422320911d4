import { z } from 'zod';
import { callRoutes } from './calls.ts';
import { eventRoutes } from './events.ts';
import { monitoringRoutes } from './monitoring.ts';
import { impairmentRoutes } from './impairments.ts';
import { keyRoutes } from './keys.ts';
import { lockRoutes } from './locks.ts';
import { memberRoutes } from './membership.ts';
import { nodeRoutes } from './node.ts';
import { queryRoutes } from './queries.ts';
import { openApi } from '../api/openapi.ts';
import { route, type Route } from '../api/route.ts';
import { registrationRoutes } from './registrations.ts';
import { serviceRoutes } from './services.ts';
import { stateRoutes } from './state.ts';
import { topicRoutes } from './topics.ts';

const documentRoute = route('GET', '/v1/openapi.json', {
  role: 'read',
  summary: 'Get the OpenAPI 3.1 description of this API',
  answer: z.looseObject({ openapi: z.string() }),
  handle: () => openApi(ROUTES),
});

/** All routes of an agent, by its control socket and by HTTP. */
export const ROUTES: readonly Route[] = [
  ...nodeRoutes,
  ...memberRoutes,
  ...eventRoutes,
  ...stateRoutes,
  ...topicRoutes,
  ...queryRoutes,
  ...lockRoutes,
  ...serviceRoutes,
  ...registrationRoutes,
  ...callRoutes,
  ...keyRoutes,
  ...impairmentRoutes,
  ...monitoringRoutes,
  documentRoute,
];
