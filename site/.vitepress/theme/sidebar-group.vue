<!-- Replaces the group of VitePress, whose nested buttons confuse screen readers. -->
<script setup>
import { useData, withBase } from 'vitepress';

defineProps({ item: Object, depth: Number });
const { page } = useData();
const isCurrent = ({ link }) => link === `/${page.value.relativePath.replace(/md$/, 'html')}`;
const isHome = () => page.value.relativePath === 'index.md';
</script>

<template>
  <details
    class="sidebar-group"
    :open="item.items.some(isCurrent) || (isHome() && !item.collapsed)"
  >
    <summary>{{ item.text }}<span class="vpi-chevron-right" /></summary>
    <a
      v-for="one in item.items"
      :key="one.link"
      :href="withBase(one.link)"
      :aria-current="isCurrent(one) ? 'page' : undefined"
    >
      {{ one.text }}
    </a>
  </details>
</template>
