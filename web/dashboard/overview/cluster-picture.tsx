import type { JSX } from 'preact';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { durationText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { FewMembers, shortName } from './few-members.tsx';
import { ManyMembers } from './many-members.tsx';
import { HALF, layoutPicture } from './picture-layout.ts';

const TEXTS = {
  en: {
    label: (name: string, count: number) =>
      `${count} members around ${name}, by round trip. The table has the same members.`,
    caption: 'Distance is the round trip from this agent. Outside: no reply, or not probed yet.',
    alone: "No other members yet. Start one, passing this agent's address to --join.",
  },
  zh: {
    label: (name: string, count: number) =>
      `${name} 周围的 ${count} 个成员，按往返时间排列。表格列出相同的成员。`,
    caption: '距离表示到本代理的往返时间。最外圈：没有回应，或尚未探测。',
    alone: '没有其他成员。用 --join 加上本代理的地址启动一个。',
  },
};

/** The agent in the middle, the other members at the distance of their round trips. */
export function ClusterPicture(props: {
  members: readonly ListedMember[];
  self: string;
}): JSX.Element {
  const texts = textsOf(TEXTS);
  const others = props.members.filter(({ name }) => name !== props.self);
  const { rings, places } = layoutPicture(others);
  const isLarge = others.length > NAMES_MAX;
  return (
    <figure class="picture">
      <svg
        viewBox={`${-HALF} ${-HALF} ${2 * HALF} ${2 * HALF}`}
        role="img"
        aria-label={texts.label(props.self, others.length)}
      >
        {rings.map(({ radius, rttMs }) => (
          <g key={rttMs} class="ring">
            <circle r={radius} />
            <text y={-radius - 3}>{durationText(rttMs)}</text>
          </g>
        ))}
        {isLarge ? <ManyMembers places={places} /> : <FewMembers places={places} />}
        <g class="self">
          <circle r={9} />
          <text y={24}>{shortName(props.self)}</text>
        </g>
      </svg>
      <figcaption class="quiet">{others.length === 0 ? texts.alone : texts.caption}</figcaption>
    </figure>
  );
}

/** More names would overlap. */
const NAMES_MAX = 32;
