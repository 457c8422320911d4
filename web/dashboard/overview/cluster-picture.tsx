import type { JSX } from 'preact';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { textsOf } from '../../shared/language.ts';
import { FewMembers } from './few-members.tsx';
import { ManyMembers } from './many-members.tsx';
import { HALF, layoutPicture } from './picture-layout.ts';

const TEXTS = {
  en: {
    label: (name: string) => `The cluster as ${name} sees it. The table lists the same members.`,
    caption: 'Lines show possible gossip paths, not traffic. This agent is circled.',
    alone: "No other members yet. Start one, passing this agent's address to --join.",
  },
  zh: {
    label: (name: string) => `${name} 眼中的集群。表格列出相同的成员。`,
    caption: '连线示意可能的传播路径，并非实际流量。带圈的是本代理。',
    alone: '没有其他成员。用 --join 加上本代理的地址启动一个。',
  },
};

/** Draws all members, including this agent, as equal peers. */
export function ClusterPicture(props: {
  members: readonly ListedMember[];
  self: string;
}): JSX.Element {
  const { members, self } = props;
  const texts = textsOf(TEXTS);
  const { names, radius } = SIZES.find(({ membersMax }) => members.length <= membersMax)!;
  const { links, places, spacing } = layoutPicture(members, radius);
  const scale = Math.min(SCALE_MAX, spacing / MARK_SPACING);
  const own = places.find(({ member }) => member.name === self);
  return (
    <figure class="picture">
      <svg
        viewBox={`${-HALF} ${-HALF} ${2 * HALF} ${2 * HALF}`}
        role="img"
        aria-label={texts.label(self)}
      >
        <path class="links" d={links.map(([a, b]) => `M${a.x} ${a.y}L${b.x} ${b.y}`).join('')} />
        {own !== undefined && <circle class="self" cx={own.x} cy={own.y} r={7 * scale + 3} />}
        {names === 'none' ? (
          <ManyMembers places={places} scale={scale} />
        ) : (
          <FewMembers places={places} scale={scale} isRadial={names === 'radial'} />
        )}
      </svg>
      <figcaption class="quiet">{members.length > 1 ? texts.caption : texts.alone}</figcaption>
    </figure>
  );
}

/** How names are drawn so that they don't overlap, and the radius that leaves room for them. */
const SIZES = [
  { membersMax: 8, names: 'level', radius: 158 },
  { membersMax: 32, names: 'radial', radius: 108 },
  { membersMax: Infinity, names: 'none', radius: 205 },
] as const;
/** Room that a mark needs at its normal size. */
const MARK_SPACING = 20;
/** Larger marks would touch their names. */
const SCALE_MAX = 1.5;
