<!-- Replaces the group of VitePress, whose nested buttons confuse screen readers. -->
<script setup>
import { useData, withBase } from 'vitepress';

defineProps({ item: Object, depth: Number });
const { page } = useData();
const isCurrent = ({ link }) => link === `/${page.value.relativePath.replace(/md$/, 'html')}`;
const isOpenAtHome = ({ collapsed, text }) =>
  ({ 'index.md': !collapsed, 'index.zh-CN.md': text === '中文' })[page.value.relativePath];
</script>

<template>
  <details class="sidebar-group" :open="item.items.some(isCurrent) || isOpenAtHome(item)">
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
