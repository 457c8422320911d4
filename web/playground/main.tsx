import { openPage } from '../shared/open-page.tsx';
import { startAddress } from './address.ts';
import { App } from './app.tsx';
import { startPlayground } from './playground.ts';
import { startSurvey } from './survey.ts';

startAddress();
startPlayground();
startSurvey();
openPage(App);
