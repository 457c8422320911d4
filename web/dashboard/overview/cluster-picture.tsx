import type { JSX } from 'preact';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import type { TagCounts } from '../../../src/agent/client/status/cluster-status.ts';
import { textsOf } from '../../shared/language.ts';
import { compareValues, tagValue } from './member-groups.ts';
import { layoutPicture } from './picture-layout.ts';
import { RingMembers } from './ring-members.tsx';

const TEXTS = {
  en: {
    label: (name: string) => `The cluster as ${name} sees it. The table lists the same members.`,
    caption: 'Lines show possible gossip paths, not traffic.',
    own: ' This agent is circled.',
    alone: "No other members yet. Start one, passing this agent's address to --join.",
  },
  zh: {
    label: (name: string) => `${name} 眼中的集群。表格列出相同的成员。`,
    caption: '连线示意可能的传播路径，并非实际流量。',
    own: '带圈的是本代理。',
    alone: '没有其他成员。用 --join 加上本代理的地址启动一个。',
  },
};

/** Draws all members, including this agent, as equal peers. */
export function ClusterPicture(props: {
  members: readonly ListedMember[];
  self: string;
  /** Members with the same value of the first tag are neighbours. */
  tags: readonly TagCounts[];
  failures: ReadonlyMap<string, number>;
}): JSX.Element {
  const { failures, self, tags } = props;
  const tagKey = tags[0]?.key;
  const members = props.members.toSorted((a, b) =>
    compareValues(tagValue(a, tagKey), tagValue(b, tagKey)),
  );
  const texts = textsOf(TEXTS);
  const isRadial = members.length > LEVEL_NAMES_MAX;
  const radius = isRadial ? RADIUS.radial : RADIUS.level;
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
        <RingMembers
          places={places}
          scale={scale}
          isRadial={isRadial}
          tags={tags}
          failures={failures}
        />
      </svg>
      <figcaption class="quiet">
        {members.length > 1 && texts.caption}
        {own && (members.length > 1 ? texts.own : texts.alone)}
      </figcaption>
    </figure>
  );
}

/** Half of the width and height of the picture. */
const HALF = 222;
/** With more members, level names would overlap, so they point away from the centre. */
const LEVEL_NAMES_MAX = 8;
/** Leaves room for the names. */
const RADIUS = { level: 140, radial: 108 };
/** Room that a mark needs at its normal size. */
const MARK_SPACING = 20;
/** Larger marks would touch their names. */
const SCALE_MAX = 1.5;
